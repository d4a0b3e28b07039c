/**
 * The verdict where no experiment can decide whether a forgotten key matters. Either answer would
 * change the exit code of a test that relies on it, so these cases keep the rule of the first
 * releases. It never overrules an experiment. The README of this folder lists the cases.
 */

import type { Millis } from '../../../model/time.ts';
import type { KeyFamily } from './forgotten-keys.ts';

const HOUR: Millis = 3_600_000;

export const mayBeDisposable = ({ lifetime }: KeyFamily): boolean => lifetime < HOUR;
