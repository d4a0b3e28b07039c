/** Says what a parameter of a project's lock function is for, as far as its name or type tells. */
import type { Parameter } from './declarations.ts';

const CALLBACK_NAME =
  /^(f|fn|cb|func|callback|work|task|job|handler|action|operation|routine|run|execute)$|(Fn|Callback|_fn|_func)$/;
const KEY_NAME = /key|name|resource|^(lock_?)?id$/i;
const LEASE_NAME = /ttl|lease|duration|expir|timeout/i;
const GRANT_NAME = /^lock$|token|handle|value|owner|identifier/i;

/** An object of options may have a function among its members. */
export const isCallback = ({ name, type }: Parameter): boolean =>
  type === '' ? CALLBACK_NAME.test(name) : /^[^{]*(=>|\b(Function|Callable)\b)|^\(.*=>/s.test(type);

/** `grant` is what the acquire has returned. The user must fill in what is `unknown`. */
export type Meaning = 'work' | 'key' | 'keys' | 'millis' | 'seconds' | 'grant' | 'unknown';

/** A wrong unit would make the test wait for hours, so a lease without one is `unknown`. */
const meaningOfLease = ({ name }: Parameter): Meaning => {
  if (/(Ms|MS|_ms|[mM]illi\w*)$/.test(name)) return 'millis';
  return /([sS]ec(ond)?s?|_s)$/.test(name) ? 'seconds' : 'unknown';
};

const isText = ({ type }: Parameter): boolean => type === '' || /\bstr(ing)?\b/.test(type);

/** Only the first parameter that fits gets the key. */
export const meaningsOf = (parameters: readonly Parameter[], isRelease: boolean): Meaning[] => {
  const isGrant = (one: Parameter): boolean => isRelease && GRANT_NAME.test(one.name);
  const texts = parameters.filter(
    (one) => isText(one) && !isCallback(one) && !isGrant(one) && !LEASE_NAME.test(one.name),
  );
  const key =
    texts.find(({ name }) => KEY_NAME.test(name)) ??
    texts.find(({ name, type, isOptional }) => !isOptional && (type !== '' || /id$/i.test(name)));
  return parameters.map((parameter) => {
    const { name, type } = parameter;
    if (parameter === key) {
      const isList =
        type === '' ? name.endsWith('s') : /^(readonly )?string\[\]$|^list\[/i.test(type);
      return isList ? 'keys' : 'key';
    }
    if (isCallback(parameter)) return 'work';
    if (isGrant(parameter)) return 'grant';
    return LEASE_NAME.test(name) ? meaningOfLease(parameter) : 'unknown';
  });
};
