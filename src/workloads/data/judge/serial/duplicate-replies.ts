/** Recognises from its reply that a service has taken a request for a duplicate. */

import type { Result } from './comparison.ts';

/**
 * Whether the last call has got another status than the first, or the first one's stored reply.
 * @param alone samples of a single call, which show whether each usually gets a body of its own
 */
export const isAnsweredAsDuplicate = ({ calls }: Result, alone: readonly Result[]): boolean => {
  const [first] = calls;
  const last = calls.at(-1);
  const bodies = new Set(alone.map((sample) => sample.calls[0]?.json));
  return last?.inShort !== first?.inShort || (bodies.size > 1 && last?.json === first?.json);
};
