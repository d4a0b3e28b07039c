/**
 * Abbreviations of time zones that appear beside the times in logs, but do not settle their offset.
 * For example, CST is used in both Chicago and China. A time with such a name can be compared with
 * other times only if they have the same name, or if the user's `--zone` fits it.
 */

/**
 * The hours east of Greenwich that each name may mean. Even a name with one offset is uncertain,
 * since a word such as WEST may name a worker instead.
 */
const MEANINGS: Readonly<Record<string, readonly number[]>> = {
  ACDT: [10.5],
  ACST: [9.5],
  ADT: [-3],
  AKDT: [-8],
  AKST: [-9],
  ART: [-3],
  AST: [-4, 3],
  AWST: [8],
  BRT: [-3],
  BST: [1, 6],
  CAT: [2],
  CDT: [-5, -4],
  CST: [-6, -5, 8],
  EAT: [3],
  GST: [4],
  HKT: [8],
  HST: [-10],
  ICT: [7],
  IDT: [3],
  IST: [1, 2, 5.5],
  MESZ: [2],
  MEZ: [1],
  MYT: [8],
  NDT: [-2.5],
  NST: [-3.5],
  NZDT: [13],
  NZST: [12],
  PHT: [8],
  PKT: [5],
  SAST: [2],
  SGT: [8],
  TRT: [3],
  WAT: [1],
  WEST: [1],
  WET: [0],
  WIB: [7],
};

export const UNCERTAIN_ZONES = Object.keys(MEANINGS);

/** Whether this name may stand for this offset, which is in minutes east of Greenwich. */
export const mayMean = (name: string, offset: number | undefined): boolean =>
  MEANINGS[name]?.some((hours) => 60 * hours === offset) ?? false;
