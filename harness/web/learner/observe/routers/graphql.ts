/** Lets the introspection query of `init` through, as many servers turn introspection off in production with a validation rule. */

import { type Adapter, wrap, writableExports } from "../adapter.ts";

export const introspectionName = "SeedquakeIntrospection";

interface Document {
  readonly definitions?: readonly { readonly name?: { readonly value: string } }[];
}

export const graphql: Adapter = {
  file: /\/node_modules\/graphql\/validation\/validate\.m?js$/,
  attach(module) {
    wrap(writableExports(module), "validate", (_, [, document], proceed) =>
      (document as Document).definitions?.[0]?.name?.value === introspectionName ? [] : proceed(),
    );
  },
};
