"""Makes the libraries in a fork behave as on a server: each request has connections and sessions of its own."""

import gc
import sys

from . import sent

# What a fork has replaced. Its finalizers must not run.
_replaced = []
# For each of Django's aliases to which the tests have given the connection of another alias, the name of that one.
_shared_aliases = {}


def prepare():
    if "logging" in sys.modules:
        # A handler may send mail about an error, which is no effect of the request.
        sys.modules["logging"].disable()
    if "django.db" in sys.modules:
        _prepare_django()
    if "sqlalchemy.engine" in sys.modules:
        _prepare_sqlalchemy()


def begin_request():
    """Called in the thread of a request, which has none of the test's connections."""
    for alias, owner in _shared_aliases.items():
        connections = sys.modules["django.db"].connections
        connections[alias] = connections[owner]


def end_request(request):
    """Releases the connections of the calling thread, as a server does after a response."""
    for session in request.sessions.values():
        # That of an async session can only be closed in its event loop.
        if not getattr(getattr(session.bind, "dialect", None), "is_async", False):
            session.close()
    if "django.db" in sys.modules and sys.modules["django.conf"].settings.configured:
        sys.modules["django.db"].connections.close_all()


class _Outbox(list):
    def append(self, message):
        sent.current().calls.append("mail")
        super().append(message)

    def extend(self, messages):
        for message in messages:
            self.append(message)


def _owner_of(connection):
    """The alias of the real connection. Tests may hide it behind a wrapper, which holds it in an attribute or passes its methods on."""
    real = getattr(sys.modules.get("django.db.backends.base.base"), "BaseDatabaseWrapper", ())
    behind = [getattr(getattr(connection, "cursor", None), "__self__", None), *getattr(connection, "__dict__", {}).values()]
    return next((one.alias for one in [connection, *behind] if issubclass(type(one), real)), None)


def _prepare_django():
    """Django's connections belong to a thread, so a new thread is outside the test's transaction. Only its pools are shared."""
    mail = sys.modules.get("django.core.mail")
    if mail is not None:
        mail.outbox = _Outbox(getattr(mail, "outbox", ()))
    if sys.modules["django.conf"].settings.configured:
        connections = sys.modules["django.db"].connections
        for alias in connections:
            owner = _owner_of(getattr(connections._connections, alias, None))
            if owner != alias and owner in connections:
                _shared_aliases[alias] = owner
    backend = sys.modules.get("django.db.backends.postgresql.base")
    pools = getattr(backend and backend.DatabaseWrapper, "_connection_pools", {})
    _replaced.extend(pools.values())
    pools.clear()


def _prepare_sqlalchemy():
    from sqlalchemy.engine import Connection, Engine
    from sqlalchemy.orm import Session, SessionTransaction
    from sqlalchemy.pool import NullPool, StaticPool

    gc.unfreeze()
    found = [one for one in gc.get_objects() if issubclass(type(one), (Engine, Connection, Session))]
    gc.freeze()
    _replaced.extend(found)
    for one in found:
        if isinstance(one, Session):
            _split_session(one, Session)
        elif isinstance(one, Engine) and "pool" in vars(one) and one.name != "sqlite":
            pool = one.pool
            _replaced.append(pool)
            is_single = isinstance(pool, StaticPool)
            one.pool = NullPool(pool._creator, dialect=pool._dialect, _dispatch=pool.dispatch) if is_single else pool.recreate()

    # Tests that roll back bind their sessions to one connection.
    inherited = {id(one) for one in found if isinstance(one, Connection)}
    connection_for_bind = SessionTransaction._connection_for_bind

    def _connection_for_bind(self, bind, *args, **kwargs):
        return connection_for_bind(self, bind.engine if id(bind) in inherited else bind, *args, **kwargs)

    SessionTransaction._connection_for_bind = _connection_for_bind


def _split_session(shared, Session):
    """Turns a session of the test, which it may hand to every request, into a proxy for a new session of the current request."""
    cls = type(shared)
    # Listeners on the session itself belong to the test, which uses them to restart its savepoint.
    state = {name: value for name, value in vars(shared).items() if name != "dispatch"}
    options = {name: state[name] for name in ("autoflush", "expire_on_commit", "info") if name in state}

    def own():
        sessions = sent.current().sessions
        if id(shared) not in sessions:
            session = sessions[id(shared)] = cls.__new__(cls)
            vars(session).update(state)
            bind = getattr(state.get("bind"), "engine", None)
            Session.__init__(session, bind=bind, query_cls=state.get("_query_cls"), **options)
            vars(session).update({name: state[name] for name in ("binds", "_Session__binds") if name in state})
        return sessions[id(shared)]

    class Proxy(cls):
        def __getattribute__(self, name):
            return getattr(own(), name)

        def __setattr__(self, name, value):
            setattr(own(), name, value)

    shared.__class__ = Proxy
