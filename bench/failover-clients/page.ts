/** The tables of this folder's README. */
import { CLIENTS, type Setup } from '../../src/model/clients/clients.ts';
import { releasesInWords } from '../../src/model/clients/versions.ts';
import { FAILOVER_IDS } from '../../src/model/failovers.ts';
import { list } from '../../src/model/phrases.ts';
import { methodOf, paragraphs, table, withResults } from '../harness/markdown.ts';
import { dataTableOf } from './data-table.ts';
import { fullPoolTableOf } from './full-pool/results.ts';
import { healthyTableOf } from './healthy/table.ts';
import { type Cell, cellsOf, type Result, resultsOf } from './measure.ts';
import { type Evidence, isSound, measuredOf } from './remedies.ts';
import {
  type Client,
  KINDS_ON_OLDEST,
  labelOf,
  oldestRowsOf,
  type Pair,
  plainVersion,
  remedyNameOf,
  rowsOf,
  testsOf,
} from './rows.ts';

const HEADINGS: Record<Setup, string> = {
  managed: 'A managed Redis',
  sentinel: 'Redis Sentinel',
  cluster: 'Redis Cluster',
  postgresql: 'PostgreSQL with a standby',
  mysql: 'MySQL with a replica',
  single: 'A server without a replica',
};

export const titleOf = (client: Client): string =>
  `${CLIENTS[client.id].title} ${plainVersion(client)}`;

export const cellText = (cell: Cell | undefined): string => {
  if (!cell) return 'not run';
  if (cell.outcome === 'open') return 'no answer';
  if (cell.afterMillis === undefined) return '**stuck**';
  const seconds = Math.max(1, Math.ceil(cell.afterMillis / 1_000));
  const text = `${cell.hasCrashed ? 'crash, ' : ''}${seconds} s`;
  if (cell.miscount) return `**${text}, work ${cell.miscount}**`;
  return isSound(cell) ? text : `**${text}**`;
};

const tableOf = (pairs: readonly Pair[], results: readonly Result[]): string => {
  const lines = pairs
    .flatMap(({ client, defaults, proposals }) => [
      { label: titleOf(client), row: defaults },
      ...proposals.map((proposal) => ({ label: `↳ ${labelOf(proposal)}`, row: proposal.row })),
    ])
    .filter(({ row }) => testsOf(row).length > 0)
    .map(({ label, row }) => ({ label, cells: cellsOf(row, results) }));
  const failovers = FAILOVER_IDS.filter((id) => lines.some(({ cells }) => cells[id]));
  return table(
    ['client', ...failovers.map((id) => `\`${id}\``)],
    lines.map(({ label, cells }) => [label, ...failovers.map((id) => cellText(cells[id]))]),
  );
};

const oldestTableOf = ({ pairs, results }: Evidence): string =>
  paragraphs(
    'Our settings also ran on the oldest releases for which a report prints them, in the failovers that leave a connection open.',
    table(
      ['client', 'releases', ...KINDS_ON_OLDEST.map((id) => `\`${id}\``)],
      pairs.flatMap((pair) =>
        pair.proposals
          .filter(({ oldest }) => oldestRowsOf(pair).includes(oldest.row))
          .map((proposal) => {
            const cells = cellsOf(proposal.oldest.row, results);
            return [
              remedyNameOf(proposal),
              releasesInWords(proposal.settings.since),
              ...KINDS_ON_OLDEST.map((id) => cellText(cells[id])),
            ];
          }),
      ),
    ),
  );

const vanishingTableOf = ({ pairs, results }: Evidence): string =>
  table(
    [
      'client',
      '`frozen`',
      '`vanished`',
      '`frozen`, with keepalives',
      '`vanished`, with keepalives',
    ],
    pairs
      .filter(({ setup }) => setup !== 'single')
      .flatMap(({ client, defaults, proposals }) =>
        proposals
          .filter(({ isKeepalive }) => isKeepalive)
          .map(({ row }) => [
            titleOf(client),
            ...[defaults, row]
              .map((own) => cellsOf(own, results))
              .flatMap(({ frozen, vanished }) => [cellText(frozen), cellText(vanished)]),
          ]),
      ),
  );

const kindsInWords = (ids: readonly string[]): string => list(ids.map((id) => `\`${id}\``));

const whereNoneHelps = (pairs: readonly Pair[], evidence: Evidence): string =>
  pairs
    .flatMap((pair) => {
      const { failovers } = measuredOf(pair, evidence);
      const ids = FAILOVER_IDS.filter((id) => failovers[id] === 'none-helps');
      if (ids.length === 0) return [];
      return `We have found no setting that helps ${CLIENTS[pair.client.id].title} with ${kindsInWords(ids)}.`;
    })
    .join(' ');

const methodOfFailovers = ({ pairs, results }: Evidence): string =>
  methodOf(
    pairs
      .flatMap(rowsOf)
      .flatMap((row) => resultsOf(row, results))
      // The tables show which failovers a row has had.
      .map((result) => ({ ...result, options: result.options.with(1, 'recovery') })),
  );

const recoveryTablesOf = (evidence: Evidence): string => {
  const { pairs, results } = evidence;
  return paragraphs(
    methodOfFailovers(evidence),
    ...Object.entries(HEADINGS).flatMap(([setup, heading]) => {
      const onSetup = pairs.filter((pair) => pair.setup === setup);
      if (onSetup.length === 0) return [];
      const withoutRemedy = whereNoneHelps(onSetup, evidence);
      return [`### ${heading}`, tableOf(onSetup, results), withoutRemedy];
    }),
    '### The oldest releases',
    oldestTableOf(evidence),
  );
};

export const withTables = (page: string, evidence: Evidence): string => {
  const sections = {
    'failover-clients': recoveryTablesOf(evidence),
    'failover-clients -- keepalives': vanishingTableOf(evidence),
    'failover-clients -- --only healthy': healthyTableOf(evidence.pairs, evidence.healthyResults),
    'failover-clients -- --only full-pool': fullPoolTableOf(
      evidence.pairs,
      evidence.fullPoolResults,
    ),
    'failover-clients -- --only data': dataTableOf(evidence.pairs, evidence.dataResults),
  };
  return Object.entries(sections).reduce(
    (text, [section, tables]) => withResults(text, section, tables),
    page,
  );
};
