import { expect, test } from 'vitest';
import { errorsIn, InfrastructureError, messageOf, reportingTo } from './errors.ts';

const failsTwice = async () => {
  await using _ = { [Symbol.asyncDispose]: () => Promise.reject(new Error('cannot remove it')) };
  throw new InfrastructureError('the server did not start');
};

test('an error of the clean-up does not hide the error that came first', async () => {
  const thrown = await failsTwice().catch((error) => error);
  expect(errorsIn(thrown).map(messageOf)).toEqual(['the server did not start', 'cannot remove it']);
});

test('an error of the clean-up does not turn a failed server into a bug of ours', async () => {
  const reported: Error[] = [];
  await expect(failsTwice().catch(reportingTo((error) => reported.push(error)))).rejects.toThrow();
  expect(reported).toEqual([]);
});
