/**
 * Reads the values of the configuration file as their author meant them, where YAML reads them
 * otherwise.
 */
import { type Document, isCollection, isMap, isPair, isScalar, Scalar, visit } from 'yaml';

/**
 * To YAML, `{listen}` and `{"status": "paid"}` are maps. Where an option takes text, this replaces
 * them with their source. A variable without a value becomes null, unlike one with `""`.
 */
export const restoreTexts = (document: Document, source: string): void =>
  visit(document, (position, node, path) => {
    const [option, entry] = path.filter(isPair).map(({ key }) => String(key));
    if (option === undefined || option === 'sources' || position === 'key') return;
    if (option === 'env' && isScalar(node) && node.type === Scalar.PLAIN && node.value === '') {
      return new Scalar(null);
    }
    if (!isCollection(node) || !node.flow || !node.range) return;
    const text = source.slice(node.range[0], node.range[1]);
    const isWord =
      isMap(node) && (option === 'command' || entry !== undefined || /^\{[\w.-]+\}$/.test(text));
    const isText = option === 'env' ? entry !== undefined : option === 'call-answer' || isWord;
    return isText ? new Scalar(text) : undefined;
  });
