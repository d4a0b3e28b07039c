/**
 * MariaDB has no arrangement. It stands beside other servers with `--data`, or in the place of a
 * user's server with `--on`.
 */
import { defineLayout } from '../../../model/layout.ts';

export const mysql = defineLayout({ roles: { mysql: {} }, arrangements: {} });
