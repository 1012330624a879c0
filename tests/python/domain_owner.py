"""What the owner of domains has: a DNS server that takes signed updates (RFC 2136), and mailboxes."""

import email
import email.policy
import socketserver
import threading

import dns.flags
import dns.message
import dns.name
import dns.opcode
import dns.rcode
import dns.rdataclass
import dns.rdatatype
import dns.rrset
import dns.tsigkeyring
from aiosmtpd.controller import Controller
from waiting import SECONDS_MAX


class Dns:
    """Answers over UDP and TCP, and follows its own aliases as a resolver does."""

    def __init__(self, port, keys=None):
        self.records, self.keys = {}, dns.tsigkeyring.from_text(keys or {})
        owner = self

        class Datagram(socketserver.BaseRequestHandler):
            def handle(self):
                message, socket = self.request
                socket.sendto(owner.answer(message), self.client_address)

        class Stream(socketserver.StreamRequestHandler):
            def handle(self):
                while length := self.rfile.read(2):
                    answer = owner.answer(self.rfile.read(int.from_bytes(length, "big")))
                    self.wfile.write(len(answer).to_bytes(2, "big") + answer)

        class StreamServer(socketserver.ThreadingTCPServer):
            allow_reuse_address = True  # connections of the port's previous owner stay in TIME_WAIT for a minute

        self.servers = [socketserver.ThreadingUDPServer(("127.0.0.1", port), Datagram), StreamServer(("127.0.0.1", port), Stream)]
        for server in self.servers:
            server.daemon_threads = True
            threading.Thread(target=server.serve_forever, daemon=True).start()

    def close(self):
        for server in self.servers:
            server.shutdown()
            server.server_close()

    def add(self, record):
        """Adds a ResourceRecord of DescribeCertificate."""
        self.records[dns.name.from_text(record["Name"]), "CNAME"] = [record["Value"]]

    def remove(self, record):
        del self.records[dns.name.from_text(record["Name"]), "CNAME"]

    def answer(self, message):
        query = dns.message.from_wire(message, keyring=self.keys)
        response = dns.message.make_response(query)
        if query.opcode() == dns.opcode.UPDATE:
            self.update(query, response)
            return response.to_wire()
        response.flags |= dns.flags.RA
        name, kind = query.question[0].name, dns.rdatatype.to_text(query.question[0].rdtype)
        while values := self.records.get((name, "CNAME")):
            response.answer.append(dns.rrset.from_text(name, 0, "IN", "CNAME", *values))
            if kind == "CNAME":
                break
            name = dns.name.from_text(values[0])
        if kind != "CNAME" and (values := self.records.get((name, kind))):
            response.answer.append(dns.rrset.from_text(name, 0, "IN", kind, *values))
        if not response.answer:
            response.set_rcode(dns.rcode.NXDOMAIN)
        return response.to_wire()

    def update(self, query, response):
        if self.keys and not query.had_tsig:
            response.set_rcode(dns.rcode.REFUSED)
            return
        for changed in query.update:
            place = changed.name, dns.rdatatype.to_text(changed.rdtype)
            if changed.deleting == dns.rdataclass.ANY:
                self.records.pop(place, None)
            elif changed.deleting == dns.rdataclass.NONE:
                deleted = [value.to_text() for value in changed]
                left = [value for value in self.records.pop(place, []) if value not in deleted]
                if left:
                    self.records[place] = left
            else:
                self.records.setdefault(place, []).extend(value.to_text() for value in changed)


class Mailboxes:
    """Takes e-mails over SMTP."""

    def __init__(self, port):
        self.emails = []
        self.controller = Controller(self, hostname="127.0.0.1", port=port, ready_timeout=SECONDS_MAX)
        self.controller.start()

    async def handle_DATA(self, _server, _session, envelope):  # aiosmtpd's name
        text = email.message_from_bytes(envelope.content, policy=email.policy.default).get_content()
        self.emails.append((envelope.rcpt_tos, text))
        return "250 OK"

    def close(self):
        self.controller.stop()
