"""Loads into the template what its attempts load on first use, so that each of them does not do so again. The app's own state is left alone."""

import sys
from contextlib import suppress
from importlib import import_module
from importlib.machinery import PathFinder
from itertools import islice
from os.path import dirname

_standard_library = dirname(sys.modules["os"].__file__)
# A project may be installed like a library, so a path does not tell the two apart.
_frameworks = {"django", "rest_framework", "asgiref", "flask", "werkzeug", "jinja2", "fastapi", "starlette", "anyio", "sqlalchemy", "psycopg"}
# How many modules the template has.
_known_count = 0


class _Refused(BaseException):
    """Unlike an ImportError, it cannot make a library settle for a fallback."""


class _OnlyFrameworks:
    """Refuses any module that may be the project's, also where a framework imports it, since that could change the app's state."""

    @staticmethod
    def find_spec(name, path=None, target=None):
        package = name.partition(".")[0]
        origin = getattr(PathFinder.find_spec(package), "origin", None) or _standard_library
        if package not in _frameworks and not (package in getattr(sys, "stdlib_module_names", ()) and origin.startswith(_standard_library)):
            raise _Refused(name)


def _django_loaders():
    """Django's own template loaders with a cache, of the engines that have been set up."""
    engines = getattr(sys.modules.get("django.template"), "engines", None)
    for backend in list(getattr(engines, "_engines", {}).values()):
        for loader in getattr(getattr(backend, "engine", None), "template_loaders", ()):
            if hasattr(loader, "get_template_cache") and all(one.__module__.startswith("django.") for one in loader.loaders):
                yield loader


def newly_loaded():
    """Called in an attempt."""
    modules, templates = [], []
    with suppress(Exception):
        # New modules come last. Merely looking at the others would copy every page of memory that holds one of their names.
        modules = list(islice(reversed(sys.modules), max(0, len(sys.modules) - _known_count)))[::-1]
        cached = [one for loader in _django_loaders() for one in list(loader.get_template_cache.values())]
        templates = [one.name for one in cached if hasattr(one, "nodelist")]
    return {"modules": modules, "templates": templates}


def load(reports):
    """Called in the template before each fork. It empties `reports`, a list of results of `newly_loaded`."""
    global _known_count
    sys.meta_path.insert(0, _OnlyFrameworks)
    while reports:
        report = reports.pop()
        for name in report["modules"]:
            with suppress(Exception, _Refused):
                import_module(name)
        for name in report["templates"]:
            with suppress(Exception, _Refused):
                sys.modules["django.template.loader"].get_template(name)
        if "django.urls" in sys.modules:
            with suppress(Exception, _Refused):
                # The first `reverse` compiles the patterns of all routes.
                sys.modules["django.urls"].get_resolver().reverse_dict
    sys.meta_path.remove(_OnlyFrameworks)
    _known_count = len(sys.modules)
