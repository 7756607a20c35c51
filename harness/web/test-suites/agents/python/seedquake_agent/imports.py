"""Calls a function when a module has been imported."""

import sys


def when_imported(hooks):
    """`hooks` maps the name of a module to a function that takes the module."""
    sys.meta_path.insert(0, _Finder({name: hook for name, hook in hooks.items() if name not in sys.modules}))
    for name, hook in hooks.items():
        if name in sys.modules:
            _apply(hook, sys.modules[name])


def _apply(hook, module):
    try:
        hook(module)
    except Exception as error:
        print(f"seedquake: this version of {module.__name__} is not supported: {error!r}", file=sys.stderr)


class _Finder:
    def __init__(self, hooks):
        self._hooks = hooks

    def find_spec(self, name, path=None, target=None):
        # Another finder that wraps loaders may call this one in turn.
        hook = self._hooks.pop(name, None)
        if hook is None:
            return None
        try:
            for finder in sys.meta_path:
                spec = finder.find_spec(name, path, target) if hasattr(finder, "find_spec") else None
                if spec is not None:
                    if hasattr(spec.loader, "exec_module"):
                        spec.loader = _Loader(spec.loader, hook)
                    return spec
            return None
        finally:
            self._hooks[name] = hook


class _Loader:
    def __init__(self, loader, hook):
        self._loader = loader
        self._hook = hook

    def __getattr__(self, name):
        return getattr(self._loader, name)

    def exec_module(self, module):
        module.__loader__ = module.__spec__.loader = self._loader
        self._loader.exec_module(module)
        _apply(self._hook, module)

    # A warning at import time skips the frames of files with such a name, and so still names the importing module.
    exec_module.__code__ = exec_module.__code__.replace(co_filename="<seedquake importlib._bootstrap>")
