import advisoryLock from 'advisory-lock';

const mutexNamed = advisoryLock.default(process.env.DATABASE_URL);

export const withLock = (name, work) => mutexNamed(name).withLock(work);
