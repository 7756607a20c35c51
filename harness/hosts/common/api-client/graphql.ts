/** Recognizes GraphQL requests. Their operations are named by their first field, as in "POST /graphql#mutation.addItem". */

/** The name of the operation in a request's body, such as "mutation.addItem"; undefined if the body is not GraphQL. */
export function graphqlNameOf(body: unknown): string | undefined {
  const { query, operationName } = Object(body) as { readonly query?: unknown; readonly operationName?: unknown };
  if (typeof query !== "string") return undefined;
  const text = query.replace(/"(?:[^"\\]|\\.)*"|#.*/g, " ").replace(/\([^()]*\)/g, " ");
  const operations = [...text.matchAll(/(?:^\s*|\}\s*)(?:(query|mutation)\b\s*(\w+)?[^{}]*)\{\s*(?:\w+\s*:\s*)?(\w+)/g)];
  const chosen = operations.find(([, , name]) => name === operationName) ?? operations[0];
  if (chosen !== undefined) return `${chosen[1]}.${chosen[3]}`;
  const field = /^\s*\{\s*(?:\w+\s*:\s*)?(\w+)[^"]*\}\s*$/.exec(text)?.[1];
  return field === undefined ? undefined : `query.${field}`;
}

/** A GraphQL server refuses a request with the status 200 and a list of `errors`. */
export function hasGraphqlErrors(requestBody: unknown, responseBody: unknown): boolean {
  const { errors } = Object(responseBody) as { readonly errors?: unknown };
  return Array.isArray(errors) && errors.length > 0 && graphqlNameOf(requestBody) !== undefined;
}
