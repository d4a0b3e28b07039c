/** The generated parts of docs/results/failover-clients.md: a summary, and the settings. */
import { CLIENTS, type Setup } from '../../src/model/clients/clients.ts';
import { releasesInWords } from '../../src/model/clients/versions.ts';
import { FAILOVER_IDS } from '../../src/model/failovers.ts';
import { grouped } from '../../src/model/grouped.ts';
import { paragraphs, table, withResults } from '../harness/markdown.ts';
import { cellsOf } from './measure.ts';
import { titleOf } from './page.ts';
import { type Evidence, isSound, measuredOf } from './remedies.ts';
import { type Client, labelOf, type Mode, type Pair, type Proposal } from './rows.ts';

/** The failovers that the defaults have not passed, with a mark if no setting is known to help. */
const troublesOf = (pair: Pair | undefined, evidence: Evidence): string => {
  if (!pair) return 'not tested';
  const cells = cellsOf(pair.defaults, evidence.results);
  const { failovers } = measuredOf(pair, evidence);
  const troubles = FAILOVER_IDS.flatMap((id) => {
    const cell = cells[id];
    if (!cell || isSound(cell)) return [];
    if (cell.outcome === 'open') return `\`${id}\` (no answer)`;
    return failovers[id] === 'settings' ? `\`${id}\`` : `\`${id}\` (no fix)`;
  });
  return troubles.join(', ') || 'recovers';
};

const summaryOf = (columns: Partial<Record<Setup, string>>, evidence: Evidence): string => {
  const pairs = evidence.pairs.filter(({ setup }) => setup in columns);
  const rows = [...grouped(pairs, ({ client }) => client)].map(([client, own]) => [
    `${titleOf(client)}${client.failovers ? ' \\*' : ''}`,
    ...Object.keys(columns).map((setup) =>
      troublesOf(
        own.find((pair) => pair.setup === setup),
        evidence,
      ),
    ),
  ]);
  return table(['client', ...Object.values(columns)], rows);
};

const PLACES: Record<Mode, string> = {
  address: 'with one address',
  sentinel: 'on Sentinel',
  cluster: 'on Cluster',
};

const useOf = (proposal: Proposal): string => {
  const { label, settings, row } = proposal;
  if (settings.form === 'url') return 'in its URL';
  return settings.form === 'code' && label === undefined ? PLACES[row.mode] : labelOf(proposal);
};

/** The page states these rules once, for all settings with a timeout. */
const GENERAL_RULES = [
  /^So raise [^,]+$/,
  /^Keep the number of retries at 0/,
  /^A (write|COMMIT)\b.* may still (have|take)/,
  /the connection, so the server rolls an open transaction back\.$/,
];

const noteOf = ({ settings }: Proposal): string =>
  settings.note
    .split(/(?<=\.) /)
    .filter((sentence) => !GENERAL_RULES.some((rule) => rule.test(sentence)))
    .join(' ');

const blockOf = (proposal: Proposal, previous: Proposal | undefined): string => {
  const { language, lines, since } = proposal.settings;
  const note = noteOf(proposal);
  return paragraphs(
    `From ${releasesInWords(since)}, **${useOf(proposal)}**:`,
    [`\`\`\`${language}`, ...lines, '```'].join('\n'),
    previous && noteOf(previous) === note ? 'The same notes apply.' : note,
  );
};

/** Only the settings that a report prints. Several setups can share the same lines. */
const settingsOf = (client: Client, pairs: readonly Pair[], evidence: Evidence): string => {
  const printed = pairs.flatMap((pair) => {
    const { settings } = measuredOf(pair, evidence);
    return pair.proposals.filter((one) =>
      settings.some(({ lines }) => lines === one.settings.lines),
    );
  });
  const proposals = [...new Map(printed.map((one) => [one.row.variant, one])).values()];
  if (proposals.length === 0) return '';
  return paragraphs(
    `### ${CLIENTS[client.id].title}`,
    ...proposals.map((proposal, at) => blockOf(proposal, proposals[at - 1])),
  );
};

export const withSettings = (page: string, evidence: Evidence): string => {
  const summary = paragraphs(
    summaryOf({ managed: 'a managed Redis', sentinel: 'Sentinel', cluster: 'Cluster' }, evidence),
    summaryOf({ postgresql: 'PostgreSQL' }, evidence),
    summaryOf({ mysql: 'MySQL' }, evidence),
  );
  const settings = [...grouped(evidence.pairs, ({ client }) => client)].map(([client, pairs]) =>
    settingsOf(client, pairs, evidence),
  );
  const withSummary = withResults(page, 'failover-clients -- summary', summary);
  return withResults(withSummary, 'failover-clients -- settings', paragraphs(...settings));
};
