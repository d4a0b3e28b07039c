/**
 * Turns the structured `body` of each request in the configuration file into JSON text. The file is
 * read with YAML's failsafe schema, in which every value is a string. So this must work on the YAML
 * nodes, which alone still show the difference between the number in `n: 1` and the string in
 * `n: "1"`.
 */
import {
  type Document,
  isAlias,
  isCollection,
  isMap,
  isNode,
  isPair,
  isScalar,
  isSeq,
  type Pair,
  Scalar,
  visit,
} from 'yaml';
import { UsageError } from '../../model/errors.ts';
import { isPlaceholder, REQUEST_KEYS, sourceOf } from './written-values.ts';

/** Such a number is copied digit by digit, so a 64-bit ID is not rounded. `007` stays a string. */
const JSON_NUMBER = /^-?(?:0|[1-9]\d*)(?:\.\d+)?(?:[eE][+-]?\d+)?$/;

const jsonOfScalar = ({ value, type, tag }: Scalar): string => {
  const text = String(value ?? '');
  if (type !== Scalar.PLAIN || tag !== undefined) return JSON.stringify(text);
  if (/^(?:null|Null|NULL|~|)$/.test(text)) return 'null';
  if (/^(?:true|True|TRUE|false|False|FALSE)$/.test(text)) return text.toLowerCase();
  return JSON_NUMBER.test(text) ? text : JSON.stringify(text);
};

/** @throws UsageError if an alias makes a body contain itself */
export const convertBodies = (document: Document, source: string, file: string): void => {
  const resolved = (node: unknown): unknown => (isAlias(node) ? node.resolve(document) : node);
  const jsonOf = (written: unknown, parents: readonly unknown[]): string => {
    const node = resolved(written);
    if (parents.includes(node)) {
      throw new UsageError(`${file}: the body of a request contains itself`, {
        hint: 'Remove the alias (*name) from it.',
      });
    }
    const jsonOfChild = (child: unknown): string => jsonOf(child, [...parents, node]);
    if (isScalar(node)) return jsonOfScalar(node);
    if (isSeq(node)) return `[${node.items.map(jsonOfChild).join(',')}]`;
    if (!isMap(node)) return 'null';
    if (isPlaceholder(sourceOf(node, source))) return JSON.stringify(sourceOf(node, source));
    const members = node.items.map(
      ({ key, value }) => `${JSON.stringify(String(key))}:${jsonOfChild(value)}`,
    );
    return `{${members.join(',')}}`;
  };
  const bodies = new Map<Pair, string>();
  visit(document, {
    Pair(_, pair, path) {
      const request = path.at(-1);
      const isInRequests = REQUEST_KEYS.includes(String(path.find(isPair)?.key));
      const isBody = String(pair.key) === 'body' && isMap(request) && request.has('send');
      if (!isInRequests || !isBody) return undefined;
      const body = resolved(pair.value);
      if (isCollection(body) && !isPlaceholder(sourceOf(body, source))) {
        bodies.set(pair, jsonOf(body, []));
      }
      return visit.SKIP;
    },
  });
  // The bodies are replaced only now, because one may refer to an anchor inside another.
  for (const [pair, json] of bodies) {
    const anchor = isNode(pair.value) && pair.value.anchor;
    pair.value = Object.assign(new Scalar(json), anchor ? { anchor } : {});
  }
};
