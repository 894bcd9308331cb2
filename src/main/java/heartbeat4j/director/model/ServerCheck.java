package heartbeat4j.director.model;

import static heartbeat4j.core.Invariants.check;

import java.net.InetAddress;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/**
 * The definition of a real server's health check. Equal checks have equal results, so that each is
 * made once however many virtual services ask for it.
 */
public sealed interface ServerCheck {
    /** The time after which the check has failed. */
    default Duration limit() {
        return switch (this) {
            case Fixed _ -> Duration.ofSeconds(1);
            case Ping p -> p.timeout().multipliedBy(p.attempts());
            case Connect c -> c.timeout();
            case Program p -> p.timeout();
            case Page p -> p.timeout();
            case Talk t -> t.timeout();
            case Agent a -> a.timeout();
            case Alternating a -> Collections.max(List.of(a.often().limit(), a.seldom().limit()));
        };
    }

    /** Nobody looks: the server is always in, or always out. */
    record Fixed(boolean good) implements ServerCheck {}

    /**
     * It answers one of several pings.
     *
     * @param timeout for each attempt
     */
    record Ping(InetAddress host, int attempts, Duration timeout) implements ServerCheck {}

    /** Its port takes a connection. */
    record Connect(Endpoint server, Duration timeout) implements ServerCheck {}

    /**
     * A command says so by exit code 0.
     *
     * @param perl it is a Perl script, whether or not it can be executed
     */
    record Program(String command, List<String> arguments, boolean perl, Duration timeout)
            implements ServerCheck {
        /** Runs the scripts of {@code external-perl}. */
        public static final String PERL = "/usr/bin/perl";

        public Program {
            arguments = List.copyOf(arguments);
        }
    }

    /**
     * Its web server gives a page.
     *
     * @param request a path; a whole URL when the server is a proxy, or its line names one
     * @param host the name that the server is asked for
     * @param receive what the page must contain, as a regular expression
     */
    record Page(
            Endpoint server,
            Scheme scheme,
            String method,
            String request,
            String host,
            Optional<String> receive,
            StatusCodes good,
            TlsTrust trust,
            Duration timeout)
            implements ServerCheck {}

    /** How a web server is asked. */
    enum Scheme {
        HTTP,
        HTTPS,
        /** The server fetches the page from elsewhere. */
        PROXY
    }

    /**
     * It speaks its protocol well.
     *
     * @param udp by packets, where the protocol has both ways
     */
    record Talk(
            Endpoint server,
            ServiceKind kind,
            boolean udp,
            String request,
            Optional<String> receive,
            Account account,
            TlsTrust trust,
            Duration timeout)
            implements ServerCheck {}

    /** Who logs in, and where; texts are empty when there is none. */
    record Account(String login, String password, String database, String secret) {
        static final Account NONE = new Account("", "", "", "");

        /** A text without what is secret. */
        public String hidden(String text) {
            String hidden = password.isEmpty() ? text : text.replace(password, "***");
            return secret.isEmpty() ? hidden : hidden.replace(secret, "***");
        }

        /** The name only: the rest is secret. */
        @Override
        public String toString() {
            return "Account[" + login + "]";
        }
    }

    /** Not a check: a program on the server says how much it wants to do. */
    record Agent(Endpoint server, Duration timeout) implements ServerCheck {}

    /** Many cheap looks, then a thorough one. */
    record Alternating(int cheap, ServerCheck often, ServerCheck seldom) implements ServerCheck {
        public Alternating {
            check(cheap > 0, "%d cheap checks", cheap);
        }
    }
}
