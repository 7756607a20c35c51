"""Starts the agent of `seedquake race` or the guard of its set-up, and then runs the sitecustomize module that this one hides, if there is one."""


def _start():
    import os
    import sys
    from importlib.machinery import PathFinder
    from importlib.util import module_from_spec

    modules = {"SEEDQUAKE_RACE": "seedquake_agent", "SEEDQUAKE_RACE_SETUP": "seedquake_setup"}
    name = next((module for variable, module in modules.items() if os.environ.get(variable)), None)
    if name is not None and sys.version_info >= (3, 9):
        # The package's folder gets no __pycache__.
        previous, sys.dont_write_bytecode = sys.dont_write_bytecode, True
        try:
            __import__(name).install()
        finally:
            sys.dont_write_bytecode = previous

    here = os.path.dirname(os.path.realpath(__file__))
    spec = PathFinder.find_spec("sitecustomize", [path for path in sys.path if os.path.realpath(path) != here])
    if spec is not None and spec.loader is not None:
        sys.modules["sitecustomize"] = module = module_from_spec(spec)
        spec.loader.exec_module(module)


_start()
