/**
 * Validates the arguments of `testLock` and `startServers`. No compiler checks a test that is
 * written in JavaScript, and a misspelt option that we ignored would let a test pass although it
 * ran too little.
 */
import { UsageError } from '../../model/errors.ts';
import { isNames, isPlainObject, type OptionRule } from '../../model/options/rules.ts';

export type OptionRules<Options> = Readonly<Record<keyof Options, OptionRule>>;

export const SIGNAL: OptionRule = [
  'an AbortSignal',
  (value) => typeof (value as AbortSignal | null)?.throwIfAborted === 'function',
];

/** @throws UsageError for an unknown option, and for a value of the wrong type */
export const checkOptions = <Options>(
  callee: string,
  options: unknown,
  rules: OptionRules<Options>,
): void => {
  const hint = `Its options: { ${Object.keys(rules).join(', ')} }.`;
  if (!isPlainObject(options)) {
    throw new UsageError(`${callee}: its options must be an object`, { hint });
  }
  for (const [name, value] of Object.entries(options)) {
    if (!Object.hasOwn(rules, name)) {
      throw new UsageError(`${callee} has no option "${name}"`, { hint });
    }
    const [expected, isValid] = rules[name as keyof Options];
    if (value !== undefined && !isValid(value)) {
      throw new UsageError(`${callee}: ${name} must be ${expected}`);
    }
  }
};

export const checkNoMore = (callee: string, extra: readonly unknown[], hint: string): void => {
  if (extra.some((argument) => argument !== undefined)) {
    throw new UsageError(`${callee}: too many arguments`, { hint });
  }
};

type Method = (...parameters: never[]) => Promise<unknown>;

/**
 * Wraps methods so that they throw if they get a server name that they would silently ignore, as in
 * `kill('redis-1', 'redis-2')` or `heal('redis-1')`. Other extra arguments are allowed, because
 * `map` and the hooks of test runners add their own.
 */
export const refusingExtraNames = <Methods extends Record<string, Method>>(
  methods: Methods,
): Methods => {
  const guarded = Object.entries(methods).map(([name, method]) => {
    const hint =
      method.length === 0 ? 'It takes none.' : 'It takes one. Pass several servers as a list.';
    const call: Method = async (...parameters) => {
      const firstExtraArgument = parameters[method.length];
      if (isNames([firstExtraArgument].flat())) {
        throw new UsageError(`${name}: too many arguments`, { hint });
      }
      return await method(...parameters);
    };
    return [name, call];
  });
  return { ...methods, ...Object.fromEntries(guarded) };
};
