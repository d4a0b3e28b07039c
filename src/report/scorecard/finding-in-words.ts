/** The texts of a finding that all formats share. Each format escapes them itself. */

import { grouped } from '../../model/grouped.ts';
import { LOST_WRITE } from '../../model/lost-writes.ts';
import { list, plural } from '../../model/phrases.ts';
import { differenceTable, orderInWords } from '../outcome/difference-in-words.ts';
import { proofInWords } from '../outcome/proof-in-words.ts';
import { codeInWords, placeInWords } from './code-in-words.ts';
import { isOpen, type TestFinding } from './findings.ts';

const MAX_PAIRS = 6;

export const LEVELS = {
  bug: { noun: 'bug', colour: 'red' },
  'seen-once': { noun: 'unconfirmed failure', colour: 'yellow' },
  warning: { noun: 'warning', colour: 'yellow' },
} as const;

/** Such as `2 bugs and 1 warning (15 pairs of requests tested)`. */
export const countsInWords = (
  findings: readonly TestFinding[],
  pairs: number | undefined,
): string => {
  const nouns = grouped(findings, (finding) =>
    isOpen(finding) ? LEVELS[finding.level].noun : 'accepted finding',
  );
  const counts = list([...nouns].map(([noun, { length }]) => plural(length, noun)));
  return pairs ? `${counts} (${plural(pairs, 'pair')} of requests tested)` : counts;
};

/** What a list shows of a finding beside its title and its id. */
export const cellsOfFinding = ({ places, pairs }: TestFinding): [place: string, pairs: string] => [
  placeInWords(places[0]),
  plural(pairs.length, 'pair'),
];

/** The lines between the title and the proof. */
export const introductionOf = (finding: TestFinding, maxPairs = MAX_PAIRS): string[] => {
  const { breach, notes, accepted } = finding;
  // A failover that forgets writes meets one request, which races with no other.
  const isOfOne = finding.fault === LOST_WRITE;
  const pairs = finding.pairs.map((pair) => (isOfOne ? pair.replace(/ with itself$/, '') : pair));
  const [pairInProof, ...otherPairs] = pairs;
  const hiddenCount = otherPairs.length - maxPairs;
  const shown =
    hiddenCount > 1 ? [...otherPairs.slice(0, maxPairs), `${hiddenCount} more`] : otherPairs;
  // A breach has a title of its own, which names its requests and may say more about the cause. It
  // is shown unless it only repeats the finding's title.
  const titleAddsNothing =
    breach.title?.toLowerCase().endsWith(finding.title.toLowerCase()) ?? true;
  const label = isOfOne ? 'Request' : 'Requests';
  const requests = pairInProof && titleAddsNothing ? `${label}: ${pairInProof}` : breach.title;
  return [
    ...codeInWords(breach.code, finding.places),
    ...(requests
      ? [`${requests}.${otherPairs.length > 0 ? ` It also shows in: ${shown.join('; ')}.` : ''}`]
      : []),
    ...notes,
    ...(accepted === undefined ? [] : [acceptanceInWords(finding)]),
  ];
};

export const acceptanceInWords = ({ accepted }: TestFinding): string =>
  accepted ? `Accepted: ${accepted}` : 'Accepted without a reason';

/**
 * The commands for a finding, each with its purpose. There is no recheck of a failure that was seen
 * once, or of a run that is read without its test, and so has no pairs.
 */
export const commandsOfFinding = ({
  id,
  level,
  pairs,
}: TestFinding): (readonly [purpose: string, command: string])[] => [
  ...(level === 'seen-once' || pairs.length === 0
    ? []
    : [['To check a fix:', `npx redlock-chaos test --recheck ${id}`] as const]),
  ['To repeat it:', `npx redlock-chaos run --replay ${id}`],
];

/** The difference and the proof, for formats that do not wrap their lines. */
export const evidenceInWords = ({ breach }: TestFinding): string[] => [
  ...(breach.difference
    ? [...differenceTable(breach.difference), ...orderInWords(breach.difference), '']
    : []),
  ...proofInWords(breach),
];

/** The finding as plain lines, without its title and its id. */
export const findingInWords = (finding: TestFinding): string[] => [
  ...introductionOf(finding),
  ...(finding.breach.advice ? [`To fix: ${finding.breach.advice}`] : []),
  ...commandsOfFinding(finding).map((words) => words.join(' ')),
  ...evidenceInWords(finding),
];
