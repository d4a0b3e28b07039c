/**
 * The layout of MariaDB. It has no arrangement of servers of its own: `--data mysql` starts it
 * beside the lock's servers, and `--on mysql` runs it as if it were a server that the user has
 * supplied.
 */
import { defineLayout } from '../../../model/layout.ts';

export const mysql = defineLayout({ roles: { mysql: {} }, arrangements: {} });
