/** Reads the options in package.json without rounding their numbers, as `JSON.parse` would. */
import { type Document, type Node, parseDocument, Scalar, visit } from 'yaml';
import { convertBodies } from './request-bodies.ts';

/**
 * JSON is also YAML, so the options are read like those of the YAML file: each number stays the
 * text that was written, and each body becomes JSON text.
 * @param source valid JSON, which has an object under `key`
 */
export const optionsInPackage = (source: string, key: string, file: string): object => {
  const document: Document = parseDocument(source, { schema: 'failsafe', uniqueKeys: false });
  document.contents = document.get(key, true) as Node;
  convertBodies(document, source, file);
  visit(document, {
    Scalar(_, scalar) {
      if (scalar.type === Scalar.PLAIN && scalar.value === 'null') scalar.value = null;
    },
  });
  return document.toJS();
};
