import advisoryLock from 'advisory-lock';

const mutexNamed = advisoryLock.default(process.env.DATABASE_URL);

export const closeInvoice = (invoice) => mutexNamed(invoice.id).withLock(() => invoice.close());
