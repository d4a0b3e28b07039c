/**
 * Words the liveness finding for an application that has stopped working before any fault, although
 * it has work left. The run detects that and writes a `standstill` event into the history.
 */
import type { EventOf } from '../../../model/event.ts';
import { span } from '../../../model/phrases.ts';
import type { Standstill } from '../../../model/stored/conductor-lines.ts';
import type { StallFinding } from '../hold-findings.ts';

const SIGN_WORDS: Readonly<Record<Standstill['sign'], string>> = {
  locked: 'Its lock stayed taken, and the instances kept asking for it.',
  failing: 'Its command failed at every start.',
  unstarted: 'Its servers were new, so the work was still to be done.',
};

export const stoppedWork = (
  { from, at, sign, printed }: EventOf<'standstill'>,
  line: number,
): StallFinding => {
  const output = printed
    ? `The instances printed "${printed.line}" ${printed.times === 1 ? 'once' : `${printed.times} times`}.`
    : 'The instances printed nothing.';
  return {
    check: 'liveness',
    text: `The application did no work for ${span(from, at)}, without any fault. ${SIGN_WORDS[sign]} ${output}`,
    contenders: [],
    from,
    to: at,
    lines: [line],
    counts: true,
    lasts: true,
    hasWorkLeft: true,
  };
};
