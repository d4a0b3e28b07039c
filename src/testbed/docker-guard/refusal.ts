/** Words the refusal of a Docker command. It never quotes arguments, which may have passwords. */

import { BypassError } from '../../model/errors.ts';
import { CONSENT_HINT } from '../guard/consent.ts';

/** Marks a container, a volume or a network that the user's commands may use. */
export const ALLOWED_LABEL = { name: 'redlock-chaos.commands', value: 'allow' } as const;

const WITH_STACK =
  'Leave it out, or use `docker compose exec` or `docker compose run`, which reach the copy of your services that the test has started.';
const WITHOUT_STACK =
  "Connect to the test's own servers through their variables, such as DATABASE_URL, or pass your compose file with --stack.";

export const HOW_TO_ALLOW = `If it is there for tests, create it with the label ${ALLOWED_LABEL.name}=${ALLOWED_LABEL.value}.`;

/** @param reason follows "a Docker command that" */
export const refusal = (reason: string, hasStack: boolean, ...advice: string[]): BypassError =>
  new BypassError(`the test has refused a Docker command that ${reason}`, {
    hint: [hasStack ? WITH_STACK : WITHOUT_STACK, ...advice].join(' '),
  });

export const unguardedContainer = (): BypassError =>
  new BypassError(
    'the test has refused a Docker command that would start a container, since it cannot keep that from reaching other servers and changing your files',
    { hint: CONSENT_HINT },
  );
