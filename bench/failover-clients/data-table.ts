/** The table of the data check in bench/failover-clients/README.md. */
import { CLIENTS } from '../../src/model/clients/clients.ts';
import { list } from '../../src/model/phrases.ts';
import { paragraphs, table } from '../harness/markdown.ts';
import { type Comparison, comparisonsOf, type DataResult, dataResultOf } from './data-results.ts';
import { HARMS, type Harm, harmsIn, type Tally } from './harms.ts';
import { labelOf, type Pair, PLACES, rowsOf } from './rows.ts';

const HARM_WORDS: Record<Harm, string> = {
  repeated: 'repeated',
  lost: 'lost',
  half: 'half committed',
  unconfirmed: 'unconfirmed',
  hung: 'never answered',
};

export const tallyText = (tally: Tally | undefined): string => {
  if (!tally) return 'not run';
  const counts = harmsIn(tally);
  const harms = HARMS.filter((harm) => counts[harm] > 0).map((harm) => {
    const text = `${counts[harm]} ${HARM_WORDS[harm]}`;
    // An unconfirmed write is not bold, because its request has failed with a visible error.
    return harm === 'unconfirmed' ? text : `**${text}**`;
  });
  return [`${tally.sent} / ${tally.confirmed} / ${tally.stored}`, ...harms].join(', ');
};

const lineOf = ({ pair, proposal, role, defaults, settings }: Comparison): string[] => {
  const { client, mode } = pair;
  const form = proposal && pair.proposals.length > 1 ? `, ${labelOf(proposal)}` : '';
  return [
    `${CLIENTS[client.id].title}${role === 'worker' ? ' worker' : ''}${PLACES[mode]}${form}`,
    `${client.stallSeconds} s`,
    tallyText(defaults),
    proposal ? tallyText(settings) : 'none needed',
  ];
};

export const dataTableOf = (pairs: readonly Pair[], results: readonly DataResult[]): string => {
  const shown = pairs.flatMap(rowsOf).flatMap((row) => dataResultOf(row, results) ?? []);
  const dates = list([...new Set(shown.map(({ date }) => date.slice(0, 10)))]);
  return paragraphs(
    shown.length > 0 ? `Each cell was measured once, on ${dates}.` : '',
    table(
      ['client', 'stall', 'with its defaults', 'with our settings'],
      comparisonsOf(pairs, results).map(lineOf),
    ),
  );
};
