"""A syslog server over TCP (RFC 6587, section 3.4.1) or TLS (RFC 5425)."""

import socketserver
import threading


class Syslog(socketserver.ThreadingTCPServer):
    """Keeps the messages. `tls` is an SSLContext."""

    allow_reuse_address = daemon_threads = True

    def __init__(self, port, tls=None):
        super().__init__(("127.0.0.1", port), Connection)
        if tls:
            self.socket = tls.wrap_socket(self.socket, server_side=True)
        self.messages = []
        threading.Thread(target=self.serve_forever, daemon=True).start()


class Connection(socketserver.StreamRequestHandler):
    def handle(self):
        while length := b"".join(iter(lambda: self.rfile.read(1).strip(), b"")):
            self.server.messages.append(self.rfile.read(int(length)).decode())
