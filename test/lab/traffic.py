"""Real servers and clients for load balancer tests. Every answer is the server's name.

serve NAME DIRECTORY     TCP 7000-7009, UDP 5000, FTP, and a health check on port 80 that fails
                         while DIRECTORY/NAME.sick exists
ask HOST PORT COUNT      one new connection after another
seats HOST PORT SOURCE.. one connection from each source address; prints SOURCE=NAME
hold tcp|udp HOST PORT COUNT   keeps sockets open, and asks on all for each line of standard input
download HOST PORT SOURCE      prints how many of 200000 bytes arrived
ftp HOST                 a passive transfer
"""
import ftplib
import http.server
import os
import socket
import sys
import threading

TIMEOUT = 10
DOWNLOAD_BYTES = 200000


def background(work, *arguments):
    def run():
        try:
            work(*arguments)
        except OSError:
            pass  # Tests reset connections.
    threading.Thread(target=run, daemon=True).start()


def listen(port, session):
    listener = socket.create_server(('', port), family=socket.AF_INET6, dualstack_ipv6=True)

    def handle(connection):
        with connection, connection.makefile('rb') as lines:
            session(connection, lines)

    def accept():
        while True:
            background(handle, listener.accept()[0])
    background(accept)


def serve(name, directory):
    answer = name.encode() + b'\n'

    def names(connection, lines):
        for line in lines:
            connection.sendall(b'x' * DOWNLOAD_BYTES if line == b'download\n' else answer)

    def files(connection, lines):
        address = connection.getsockname()[0].removeprefix('::ffff:')
        connection.sendall(b'220 ready\r\n')
        with socket.create_server((address, 0)) as data:
            port = data.getsockname()[1]
            for line in lines:
                reply = '200 done'
                if line.startswith(b'PASV'):
                    numbers = [*address.split('.'), str(port // 256), str(port % 256)]
                    reply = '227 Entering Passive Mode (%s)' % ','.join(numbers)
                elif line.startswith(b'RETR'):
                    connection.sendall(b'150 sending\r\n')
                    with data.accept()[0] as transfer:
                        transfer.sendall(answer)
                    reply = '226 sent'
                connection.sendall(reply.encode() + b'\r\n')

    def datagrams():
        with socket.socket(type=socket.SOCK_DGRAM) as udp:
            udp.bind(('', 5000))
            while True:
                udp.sendto(answer, udp.recvfrom(100)[1])

    class Health(http.server.BaseHTTPRequestHandler):
        def do_GET(self):
            self.send_response(503 if os.path.exists(f'{directory}/{name}.sick') else 200)
            self.send_header('Content-Length', '0')
            self.end_headers()

        def log_message(self, *_):
            pass

    class HealthServer(http.server.ThreadingHTTPServer):
        def server_bind(self):  # The base class looks up a host name, and there is no DNS.
            self.socket.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
            self.socket.bind(self.server_address)

    for port in range(7000, 7010):
        listen(port, names)
    listen(21, files)
    background(datagrams)
    HealthServer(('', 80), Health).serve_forever()


def who(connection):
    try:
        connection.sendall(b'who\n')
        return connection.recv(100).decode().strip() or 'closed'
    except OSError as error:
        return type(error).__name__


def once(host, port, source=''):
    try:
        with socket.create_connection((host, int(port)), TIMEOUT, (source, 0)) as connection:
            return who(connection)
    except OSError as error:
        return type(error).__name__


def ask(host, port, count):
    print(*(once(host, port) for _ in range(int(count))))


def seats(host, port, *sources):
    print(*(f'{source}={once(host, port, source)}' for source in sources))


def hold(protocol, host, port, count):
    kind = socket.SOCK_DGRAM if protocol == 'udp' else socket.SOCK_STREAM
    connections = [socket.socket(type=kind) for _ in range(int(count))]
    for connection in connections:
        connection.settimeout(2 if protocol == 'udp' else TIMEOUT)
        connection.connect((host, int(port)))
    for _ in sys.stdin:
        print(*map(who, connections), flush=True)


def download(host, port, source):
    with socket.create_connection((host, int(port)), TIMEOUT, (source, 0)) as connection:
        connection.sendall(b'download\n')
        print(len(connection.makefile('rb').read(DOWNLOAD_BYTES)))


def ftp(host):
    client = ftplib.FTP(host, timeout=TIMEOUT)
    client.trust_server_pasv_ipv4_address = True
    client.retrlines('RETR file')


if __name__ == '__main__':
    commands = {it.__name__: it for it in (serve, ask, seats, hold, download, ftp)}
    commands[sys.argv[1]](*sys.argv[2:])
