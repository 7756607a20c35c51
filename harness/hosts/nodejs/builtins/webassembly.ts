/** Compiles WebAssembly synchronously, because Node's asynchronous compilation uses other threads. */

interface Api {
  readonly Module: {
    new (bytes: unknown): object;
    exports(module: object): { name: string; kind: string }[];
    imports(module: object): { module: string }[];
  };
  readonly Memory: new (pages: { initial: number; maximum: number }) => { readonly buffer: ArrayBuffer };
  readonly Instance: new (module: object, imports?: object) => { readonly exports: object };
  validate(bytes: unknown): boolean;
  compile(bytes: unknown): Promise<object>;
  instantiate(source: unknown, imports?: object): Promise<object>;
}

export const webAssembly = Reflect.get(globalThis, "WebAssembly") as Api;

/** `compile` and `instantiate` for hosted programs. `isHosted`: whether the caller is such a program. */
export function compileHere(isHosted: () => boolean): Pick<Api, "compile" | "instantiate"> {
  const { Module, Instance, compile, instantiate } = webAssembly;
  return {
    compile: async (bytes) => (isHosted() ? new Module(bytes) : compile(bytes)),
    async instantiate(source, imports) {
      if (!isHosted()) return instantiate(source, imports);
      if (source instanceof Module) return new Instance(source, imports);
      const module = new Module(source);
      return { module, instance: new Instance(module, imports) };
    },
  };
}
