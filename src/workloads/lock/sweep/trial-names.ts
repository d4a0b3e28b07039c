/**
 * Names the trials of a lock after their content. In `releasing-1-close-after`, the connection is
 * closed after the first query of a release. Users see these names in reports. They also identify a
 * trial when a hunt is resumed or split with `--shard`, so the same trial must always get the same
 * name.
 */

import type { Trial } from '../../../model/trial.ts';
import type { PlannedTrial } from '../../../search/planned-trial.ts';

/** `duplicateIndex` counts from 0, and tells apart trials that are otherwise equal. */
export const nameOf = (
  {
    phase,
    request: queryNumber,
    heartbeat,
    shape,
    nodes,
    fault,
    lasts,
    rival,
    sibling,
    siblingFollows,
    next,
    victim,
    against,
    race,
    probe,
  }: Trial,
  duplicateIndex: number,
): string =>
  [
    victim,
    phase,
    heartbeat && 'heartbeat',
    shape ?? queryNumber,
    typeof fault === 'object' ? fault.kind : fault,
    lasts,
    sibling && 'sibling',
    siblingFollows && 'then-sibling',
    rival,
    next,
    race && 'race',
    against,
    probe,
    nodes && `on-${nodes.length}`,
    duplicateIndex > 0 && duplicateIndex + 1,
  ]
    .filter(Boolean)
    .join('-')
    .toLowerCase()
    .replaceAll(/[^a-z\d]+/g, '-');

/** Gives a trial its name. `runSettings` says which other trials may share its run. */
export const planned = (
  trial: Trial,
  runSettings: Omit<PlannedTrial, 'name' | 'trial'> = {},
  duplicateIndex = 0,
): PlannedTrial => ({
  name: nameOf(trial, duplicateIndex),
  trial,
  ...runSettings,
});
