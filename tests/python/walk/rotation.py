"""The rotation function of the walk, which stores a new marker."""

import contextlib
import http.server
import json
import threading

from .cluster import CallError, Client, root_of


class RotationFunction(http.server.HTTPServer):
    """Serves Lambda's Invoke."""

    def __init__(self):
        super().__init__(("127.0.0.1", 0), Invocation)
        self.url = f"http://127.0.0.1:{self.server_port}/"
        self.world = None
        self.lock = threading.Lock()

    @contextlib.contextmanager
    def serving(self, world):
        """Rotations fail at any other time. Otherwise the retry of one would look like the work of an unrelated step."""
        self.world = world
        try:
            yield
        finally:
            with self.lock:
                self.world = None

    def invoke(self, event):
        """Returns true if the step of the rotation has succeeded."""
        with self.lock:
            if self.world is None:
                return False
            client = Client(self.world.cluster.endpoint)
            with contextlib.closing(client.connection), contextlib.suppress(CallError):
                self.run_step(client, event["Step"], event["SecretId"], event["ClientRequestToken"])
                return True
            return False

    def run_step(self, client, step, arn, token):
        region, account = arn.split(":")[3:5]

        def call(operation, **members):
            return client.call(root_of(account, region), f"secretsmanager:{operation}", SecretId=arn, **members)

        if step == "createSecret" and token not in [version["VersionId"] for version in call("ListSecretVersionIds")["Versions"]]:
            text = json.dumps({"password": self.world.new_marker()})
            call("PutSecretValue", SecretString=text, ClientRequestToken=token, VersionStages=["AWSPENDING"])
        if step == "finishSecret":
            current = call("GetSecretValue")["VersionId"]
            call("UpdateSecretVersionStage", VersionStage="AWSCURRENT", MoveToVersionId=token, RemoveFromVersionId=current)


class Invocation(http.server.BaseHTTPRequestHandler):
    def do_POST(self):
        event = json.loads(self.rfile.read(int(self.headers["content-length"])))
        self.send_response(200 if self.server.invoke(event) else 500)
        self.send_header("content-length", "0")
        self.end_headers()

    def log_message(self, *_):
        pass


@contextlib.contextmanager
def start_rotation_function():
    with RotationFunction() as function:
        threading.Thread(target=function.serve_forever, daemon=True).start()
        try:
            yield function
        finally:
            function.shutdown()
