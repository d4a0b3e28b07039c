/**
 * Describes how a product shows in a user's URLs, commands and compose files. These are plain facts,
 * in the file `signs.ts` of its folder in `kinds/`, so reading them loads no driver and no store.
 */

export interface UrlSigns {
  /** Matches the scheme of its URLs in lower case, including forms such as `mysql+pymysql`. */
  readonly scheme: RegExp;
  /** The schemes of single libraries. The guard does not take them to allow the usual port. */
  readonly rareScheme?: RegExp;
  readonly port: number;
}

export interface Signs extends UrlSigns {
  /** The programs that start its server. The test runs the first where it has no Docker. */
  readonly programs: readonly [string, ...string[]];
  /** A word in the name of the product's images. */
  readonly image: RegExp;
  /** A container's command that starts the server. */
  readonly server: RegExp;
  /** A command that only talks to a server. */
  readonly client: RegExp;
  /** A word in the name of a variable or a host that leads to it. */
  readonly word: RegExp;
  /** A variable that sets the server up. */
  readonly variable?: RegExp;
  readonly dataFolder?: RegExp;
  /** Absent for Redis, whose directives have the port. */
  readonly portOption?: RegExp;
  readonly portVariables: readonly string[];
}
