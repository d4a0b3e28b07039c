/** The tables of the wallet in `docs/concepts/which-lock.md`. Each cell shows its newest result. */
import { join } from 'node:path';
import { code, methodOf, paragraphs, table } from '../harness/markdown.ts';
import { type FindResult, type Result, resultsAmong, storedIn } from '../harness/results.ts';
import {
  CELLS,
  DEFENCES,
  DEFENCES_OF_LIBRARIES,
  OTHER_SERVERS,
  SITUATION_IDS,
  SITUATIONS,
  type Situation,
  TOPOLOGIES,
  type TrueAnswer,
} from './cells.ts';
import { differencesOf, outcomeOf } from './differences.ts';
import { LIBRARIES } from './wallets.ts';

const inWords = (ids: readonly Situation[]): string => ids.map((id) => SITUATIONS[id]).join(', ');

const verdictOf = (result: Result | undefined, { broke, survived }: TrueAnswer): string => {
  if (!result) return 'not measured';
  const bugs = SITUATION_IDS.filter((id) => outcomeOf(result, id) === 'bug');
  if (bugs.length > 0) return `**wrong**: ${inWords(bugs)}`;
  if (result.exitCode !== 0 || result.error !== undefined) return 'no answer';
  const gaps = [...broke, ...survived].filter((id) => outcomeOf(result, id) !== 'survives');
  return gaps.length === 0 ? 'survives' : `survives; no answer for: ${inWords(gaps)}`;
};

const agreementOf = (find: FindResult): string => {
  const measured = CELLS.flatMap(({ name, truth }) => {
    const result = find(name);
    return result ? { name, result, differences: differencesOf(result, truth) } : [];
  });
  if (measured.length === 0) return '';
  const differing = measured.filter(({ differences }) => differences.length > 0);
  const share = `${measured.length - differing.length} of ${measured.length}`;
  const exceptions = differing
    .map(({ name, differences }) => ` ${code([name])} differs (${differences.join('; ')}).`)
    .join('');
  const method = methodOf(measured.map(({ result }) => result));
  return `${method} In ${share} cells, every group of scenarios has the expected answer.${exceptions}`;
};

export const storedResults = (): Result[] => storedIn(join(import.meta.dirname, 'results.jsonl'));

export const renderResults = (results: readonly Result[]): string => {
  const find = resultsAmong(results);
  const cells = CELLS.map((cell) => ({ ...cell, verdict: verdictOf(find(cell.name), cell.truth) }));
  const defences = table(
    ['defence', ...Object.values(TOPOLOGIES).map(({ title }) => title)],
    Object.entries(DEFENCES).map(([name, { title }]) => [
      `${title} (\`${name}\`)`,
      ...cells
        .filter((cell) => cell.table === 'defences' && cell.defence === name)
        .map(({ verdict }) => verdict),
    ]),
  );
  const servers = table(
    ['the lock is in', 'the lock alone (`lock`)', 'remedy', 'with that remedy'],
    Object.entries(OTHER_SERVERS).map(([on, { title, remedy, remedyTitle }]) => {
      const verdictWith = (defence: string): string =>
        cells.find(({ name }) => name === `${defence}.${on}`)?.verdict ?? '';
      return [
        `${title} (\`${on}\`)`,
        verdictWith('lock'),
        `${remedyTitle} (\`${remedy}\`)`,
        verdictWith(remedy),
      ];
    }),
  );
  const libraries = table(
    ['library', 'usage', 'on', ...DEFENCES_OF_LIBRARIES.map((name) => DEFENCES[name].title)],
    LIBRARIES.map((library) => [
      `${library.title} ${library.version}`,
      library.usage,
      TOPOLOGIES[library.on].title,
      ...cells.filter(({ wallet }) => wallet === library).map(({ verdict }) => verdict),
    ]),
  );
  return paragraphs(
    defences,
    'The next table moves the lock to other servers. etcd, ZooKeeper and Consul restart with their data. On PostgreSQL, the lock alone is an advisory lock on another connection than the write, and a cut closes that connection.',
    servers,
    'The last table has the same wallet with five lock libraries for Redis, each used as its documentation shows.',
    libraries,
    agreementOf(find),
  );
};
