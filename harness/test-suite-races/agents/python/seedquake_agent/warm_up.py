"""Loads into the template what its attempts load on first use, so that each of them does not do so again. The app's own state is left alone."""

import sys
from contextlib import suppress
from importlib import import_module
from itertools import islice
from os.path import dirname

_standard_library = dirname(sys.modules["os"].__file__)
# How many modules the template has.
_known_count = 0


def _django_loaders():
    """The template loaders with a cache, of the engines that have been set up."""
    engines = getattr(sys.modules.get("django.template"), "engines", None)
    for backend in list(getattr(engines, "_engines", {}).values()):
        for loader in getattr(getattr(backend, "engine", None), "template_loaders", ()):
            if hasattr(loader, "get_template_cache"):
                yield loader


def newly_loaded():
    """Called in an attempt. Importing a module of the project could change the app's state, so only libraries are listed."""
    modules, templates = [], []
    with suppress(Exception):
        # New modules come last. Merely looking at the others would copy every page of memory that holds one of their names.
        for name in reversed(list(islice(reversed(sys.modules), max(0, len(sys.modules) - _known_count)))):
            path = getattr(sys.modules[name], "__file__", None) or ""
            if path.startswith(_standard_library) or "-packages/" in path:
                modules.append(name)
        cached = [one for loader in _django_loaders() for one in list(loader.get_template_cache.values())]
        templates = [one.name for one in cached if hasattr(one, "nodelist")]
    return {"modules": modules, "templates": templates}


def load(reports):
    """Called in the template before each fork. It empties `reports`, a list of results of `newly_loaded`."""
    global _known_count
    while reports:
        report = reports.pop()
        for name in report["modules"]:
            with suppress(Exception):
                import_module(name)
        for name in report["templates"]:
            with suppress(Exception):
                sys.modules["django.template.loader"].get_template(name)
        if "django.urls" in sys.modules:
            with suppress(Exception):
                # The first `reverse` compiles the patterns of all routes.
                sys.modules["django.urls"].get_resolver().reverse_dict
    _known_count = len(sys.modules)
