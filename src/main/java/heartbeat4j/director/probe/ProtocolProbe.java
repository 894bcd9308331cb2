package heartbeat4j.director.probe;

import heartbeat4j.director.model.ServerCheck.Talk;
import heartbeat4j.director.probe.ProbeRunner.Found;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.Reader;
import java.net.Socket;
import java.nio.charset.StandardCharsets;

/**
 * Dispatches a health check to the probe for the service's protocol. Each probe that needs a
 * library is a separate class, so that the library is loaded only if a service uses it.
 */
final class ProtocolProbe {
    /** The most characters read of a server's greeting line. */
    private static final int GREETING_MAX = 1000;

    private ProtocolProbe() {}

    static Found look(Talk talk, ProbeSockets plain) throws Exception {
        ProbeSockets sockets =
                switch (talk.kind()) {
                    case IMAPS, LDAPS, POPS -> plain.secured(talk.trust());
                    default -> plain;
                };
        boolean login = !talk.account().login().isEmpty();
        return switch (talk.kind()) {
            case SMTP, SUBMISSION -> greeting(talk, sockets, "220");
            case NNTP -> greeting(talk, sockets, "2");
            case POP, POPS -> login ? MailProbe.pop(talk, sockets) : greeting(talk, sockets, "+OK");
            case IMAP, IMAPS ->
                    login ? MailProbe.imap(talk, sockets) : greeting(talk, sockets, "* OK");
            case SIMPLETCP -> SimpleTcpProbe.look(talk, sockets);
            case DNS -> DnsProbe.look(talk);
            case FTP -> FtpProbe.look(talk, sockets);
            case LDAP, LDAPS -> LdapProbe.look(talk, sockets);
            case MYSQL, ORACLE, PGSQL -> SqlProbe.look(talk, sockets);
            case RADIUS -> RadiusProbe.look(talk);
            case REDIS -> RedisProbe.look(talk, sockets);
            case SIP -> SipProbe.look(talk, sockets);
            case TLS -> TlsProbe.look(talk, sockets);
            case HTTP, HTTPS, HTTP_PROXY, NONE ->
                    throw new IllegalStateException(talk.kind() + " has no protocol probe");
        };
    }

    private static Found greeting(Talk talk, ProbeSockets sockets, String begin)
            throws IOException {
        try (Socket socket = sockets.open(talk.server())) {
            String line = line(reader(socket));
            return new Found(line.startsWith(begin), "greeting \"" + line + "\"");
        }
    }

    static Reader reader(Socket socket) throws IOException {
        return new BufferedReader(
                new InputStreamReader(socket.getInputStream(), StandardCharsets.UTF_8));
    }

    static String line(Reader in) throws IOException {
        StringBuilder line = new StringBuilder();
        int c = in.read();
        while (c >= 0 && c != '\n' && line.length() < GREETING_MAX) {
            line.appendCodePoint(c);
            c = in.read();
        }
        if (line.isEmpty() && c < 0) {
            throw new IOException("connection closed without an answer");
        }
        return line.toString().strip();
    }
}
