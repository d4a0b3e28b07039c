import { Mask } from './mask.ts';

/** The mask of this process, which runs one command. */
export const commandMask = new Mask();
