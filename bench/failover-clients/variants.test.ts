import { expect, it } from 'vitest';
import {
  linesOf,
  onlyVariant,
  parametersOf,
  withoutVariants,
  withPastedLines,
} from './variants.ts';

const PROGRAM = `switch (variant) {
  case 'plain':
    return open();
  case 'careful': {
    const client = open(() => {
      return 3;
    });

    client.watch();
    return client;
  }
}
serve();
`;

it('cuts out the lines of one case, without its last return', () => {
  expect(linesOf(PROGRAM, 'careful')).toEqual([
    'const client = open(() => {',
    '  return 3;',
    '});',
    '',
    'client.watch();',
  ]);
});

it('ends a case without braces at the next line that is not indented further', () => {
  const program = '\tcase "a":\n\t\tif x:\n\t\t\ty()\n\nserve()\n';
  expect(linesOf(program, 'a')).toEqual(['if x:', '  y()']);
});

it('adds the declarations of a variant, and leaves out what only serves the program', () => {
  const declaration = '// printed with "a"\ntype T int\n\n// end of the printed lines\n';
  const program = `${declaration}\tcase "a":\n\t\tx() // not printed\n\t\turl += "&b=1"\n`;
  expect(linesOf(program, 'a')).toEqual(['type T int', '', 'url += "&b=1"']);
  expect(parametersOf(program, 'a')).toBe('?b=1');
});

it("pastes a variant's lines into the case of that name, at its depth", () => {
  const source =
    '// printed with "a"\ntype T int\n// end of the printed lines\n\tcase "a":\n\t\tx("$&")\n';
  const project =
    '// paste the declarations of "a"\n    case "a":\n        own()\n        # paste\n';
  expect(withPastedLines(project, source)).toBe(
    'type T int\n\n    case "a":\n        own()\n        x("$&")\n',
  );
});

it('refuses a variant that the program lacks', () => {
  expect(() => linesOf(PROGRAM, 'care')).toThrow('no lines under case "care"');
});

it.each([
  ['watch', 'careful', true],
  ['watch', 'plain', false],
  ['serve', 'plain', true],
])('a change of %s concerns the variant %s: %s', (word, variant, isChanged) => {
  const changed = onlyVariant(PROGRAM.replace(word, 'other'), variant);
  expect(changed !== onlyVariant(PROGRAM, variant)).toBe(isChanged);
});

it.each([
  ['careful', "switch (variant) {\n  case 'plain':\n    return open();\n}\nserve();\n"],
  ['plain', PROGRAM.replace("  case 'plain':\n    return open();\n", '')],
])('removes the variant %s, and leaves no brace unmatched', (variant, rest) => {
  expect(withoutVariants(PROGRAM, [variant])).toBe(rest);
});
