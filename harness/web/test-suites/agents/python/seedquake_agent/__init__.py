"""The Python agent of `seedquake race`. It uses only the standard library. The messages are described in protocol.ts."""

from . import asgi_clients, django_client, files, imports, network, runners, seal, werkzeug_client


def install():
    """Hooks each library when it is imported. The agent connects to the supervisor only when it has something to report."""
    network.install()
    files.install()
    seal.record_checkpoints()
    seal.announce_process()
    imports.when_imported(
        {
            "_pytest.config": runners.hook_pytest,
            "unittest": runners.hook_unittest,
            "django.test.runner": runners.hook_django_runner,
            "django.test.client": django_client.hook,
            "werkzeug.test": werkzeug_client.hook,
            "starlette.testclient": asgi_clients.hook_starlette,
            "httpx": asgi_clients.hook_httpx,
            "httpx2": asgi_clients.hook_httpx,
            "psycopg": network.hook_psycopg,
            "psycopg2": network.hook_psycopg2,
            "MySQLdb.connections": network.hook_mysqlclient,
            "pycurl": network.hook_pycurl,
            "dbm.gnu": files.hook_dbm,
            "dbm.ndbm": files.hook_dbm,
            "socket": network.hook_socket,
            "multiprocessing.util": network.hook_multiprocessing,
            "uvloop": network.hook_uvloop,
        }
    )
