/** What keeps the table of options in step with the commands, and with the documented types. */
import { expect, expectTypeOf, it } from 'vitest';
import { SCENARIOS } from '../../chaos/catalogue.ts';
import type { SourceOptions } from '../model/custom-lock.ts';
import { type OptionWith, optionsOf } from '../model/options/table.ts';
import type { ServiceOptions } from '../model/service.ts';
import type { LockToTest, SurvivesOptions, TestOptions } from './api/test-lock.ts';
import { createProgram } from './program.ts';

it.each(['test', 'run', 'hunt', 'shrink'] as const)(
  '%s has exactly its options of the table',
  (name) => {
    const command = createProgram(SCENARIOS).commands.find((one) => one.name() === name);
    const names = command?.options.map((option) => option.attributeName());
    // `run --scenario failover` also takes those of `test`.
    const commands = name === 'run' ? (['run', 'test'] as const) : [name];
    // `--help-all` only prints, as `--help` does.
    expect(new Set(names?.filter((option) => option !== 'helpAll'))).toEqual(
      new Set(commands.flatMap(optionsOf)),
    );
  },
);

// The compiler checks the two tests below, in `npm run lint`.
it('documents each option of the API in its public types, and no other', () => {
  type OfMethod = OptionWith<{ apiMethods: unknown }>;
  expectTypeOf<keyof LockToTest>().toEqualTypeOf<
    Exclude<OptionWith<{ api: unknown }>, OfMethod> | 'module' | 'command' | 'requests' | 'headers'
  >();
  expectTypeOf<keyof TestOptions>().toEqualTypeOf<
    Exclude<OfMethod, OptionWith<{ apiMethods: readonly ['survives'] }>> | 'signal'
  >();
  expectTypeOf<keyof SurvivesOptions>().toEqualTypeOf<
    Exclude<OfMethod, OptionWith<{ apiMethods: readonly ['test'] }>> | 'signal'
  >();
});

it('has a field for each option that is stored with the program', () => {
  expectTypeOf<keyof SourceOptions>().toEqualTypeOf<OptionWith<{ stored: 'source' }>>();
  expectTypeOf<keyof ServiceOptions>().toEqualTypeOf<
    OptionWith<{ stored: 'service' }> | 'load' | 'requests' | 'ignoredData' | 'record'
  >();
});
