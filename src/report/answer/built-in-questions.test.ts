import { expect, it } from 'vitest';
import { SCENARIOS } from '../../../chaos/catalogue.ts';
import { askedBy } from '../../model/asked-by.ts';
import { grouped } from '../../model/grouped.ts';
import type { TopologyKind } from '../../model/topology.ts';

it('built-in-questions.json has what the stories of the catalogue ask (renew it with -u)', async () => {
  const rows = SCENARIOS.flatMap(({ name, stories }) => {
    const all = Object.entries(stories).flatMap(([topology, story]) => {
      const asked = askedBy(story, topology as TopologyKind);
      return asked ? [{ topology, asked }] : [];
    });
    return [...grouped(all, ({ asked }) => JSON.stringify(asked)).values()].map((same) =>
      JSON.stringify({
        scenario: name,
        ...same[0].asked,
        on: same.map(({ topology }) => topology),
      }),
    );
  });
  await expect(`[\n  ${rows.join(',\n  ')}\n]\n`).toMatchFileSnapshot('./built-in-questions.json');
});
