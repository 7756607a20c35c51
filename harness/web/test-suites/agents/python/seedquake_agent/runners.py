"""Reports the tests of pytest and unittest, selects those of `only`, and keeps them in one process."""

import sys
from functools import wraps
from zlib import crc32

from . import seal, sent
from .channel import project_path, settings, supervisor

_only = settings.get("only")
# A runner that a test starts is left alone.
_running = None


def _is_selected(test):
    if _only is None or _running is not None:
        return True
    if "shard" in _only:
        return crc32(test["file"].encode(errors="replace")) % _only["shard"]["of"] == _only["shard"]["index"] - 1
    return test["file"] in _only["files"] and test["name"] in _only.get("names", [test["name"]])


def _must_go_on():
    """Attempts may have disturbed a test, so its failure must not end the run, unless further tests would have real effects."""
    return sent.has_attempts and (seal.is_whole_run or not seal.folder)


def _begin(key, test):
    global _running
    if _running is None:
        _running = key
        supervisor().send({"kind": "test-began", "test": test})


def _end(key, test, has_failed):
    global _running
    if _running is key:
        _running = None
        supervisor().send({"kind": "test-ended", "test": test, "hasFailed": has_failed})


def _test_of_item(item):
    path = getattr(item, "path", None) or item.fspath
    return {"file": project_path(str(path)), "name": item.nodeid.partition("::")[2].replace("::", ".")}


def hook_pytest(config_module):
    from pluggy import HookimplMarker

    hookimpl = HookimplMarker("pytest")

    class Plugin:
        has_failed = False

        @hookimpl(hookwrapper=True)
        def pytest_cmdline_main(self, config):
            if hasattr(config.option, "numprocesses"):
                vars(config.option).update(numprocesses=0, dist="no", distload=False, tx=[])
            yield

        @hookimpl(trylast=True)
        def pytest_collection_modifyitems(self, items):
            if _only is not None:
                items[:] = [item for item in items if _is_selected(_test_of_item(item))]

        @hookimpl(hookwrapper=True)
        def pytest_runtest_protocol(self, item):
            test = _test_of_item(item)
            self.has_failed = False
            _begin(item, test)
            yield
            if _must_go_on() and self.has_failed and item.config.getoption("maxfail", 0):
                # From pytest 8 on, the session's own property refuses to be reset.
                vars(item.session).update(shouldfail=False, _shouldfail=False)
            _end(item, test, self.has_failed)

        def pytest_runtest_logreport(self, report):
            self.has_failed = self.has_failed or report.failed

    initialize = config_module.PytestPluginManager.__init__

    @wraps(initialize)
    def __init__(self, *args, **kwargs):
        initialize(self, *args, **kwargs)
        if _running is None:
            self.register(Plugin(), "seedquake")

    config_module.PytestPluginManager.__init__ = __init__


def _test_of_case(case):
    path = getattr(sys.modules.get(type(case).__module__), "__file__", None)
    name = f"{type(case).__qualname__}.{getattr(case, '_testMethodName', '')}"
    return {"file": project_path(path) if path else "", "name": name}


def hook_unittest(unittest):
    start, stop, add = unittest.TestResult.startTest, unittest.TestResult.stopTest, unittest.BaseTestSuite.addTest
    started = {}

    def failures_in(result):
        return sum(len(getattr(result, name, ())) for name in ("failures", "errors", "unexpectedSuccesses"))

    def startTest(self, test):
        if _running is None:
            started[id(test)] = (_test_of_case(test), failures_in(self))
            _begin(test, started[id(test)][0])
        return start(self, test)

    def stopTest(self, test):
        if id(test) in started:
            described, failures = started.pop(id(test))
            _end(test, described, failures_in(self) > failures)
        if _must_go_on() and getattr(self, "failfast", False):
            self.shouldStop = False
        return stop(self, test)

    def addTest(self, test):
        # The loader reports a module that it cannot import as a test of its own.
        is_case = isinstance(test, unittest.TestCase) and type(test).__module__ != "unittest.loader"
        if not is_case or _is_selected(_test_of_case(test)):
            add(self, test)

    unittest.TestResult.startTest = startTest
    unittest.TestResult.stopTest = stopTest
    if _only is not None:
        unittest.BaseTestSuite.addTest = addTest


def hook_django_runner(runner):
    build = runner.DiscoverRunner.build_suite

    @wraps(build)
    def build_suite(self, *args, **kwargs):
        self.parallel = min(self.parallel, 1)
        return build(self, *args, **kwargs)

    runner.DiscoverRunner.build_suite = build_suite
