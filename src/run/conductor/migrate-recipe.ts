/** Brings a recipe of version 1 to the present version. The schema of recipe.ts checks the result. */

import { isRecord } from '../../model/is-record.ts';

export const migratedRecipe = (content: unknown): unknown => {
  if (!isRecord(content) || content['recipe'] !== 1) return content;
  const { brought, composeFile: topologyFile, ...rest } = content;
  const recipe = { ...rest, recipe: 2, topologyFile };
  if (!isRecord(brought) || !isRecord(brought['manners'])) return { ...recipe, program: brought };
  const { work: jobDuration, ...traits } = brought['manners'];
  return {
    ...recipe,
    program: {
      ...brought,
      traits: { ...traits, ...(jobDuration !== undefined && { jobDuration }) },
    },
  };
};
