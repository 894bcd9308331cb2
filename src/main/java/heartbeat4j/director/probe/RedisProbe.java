package heartbeat4j.director.probe;

import heartbeat4j.director.model.FileText;
import heartbeat4j.director.model.ServerCheck.Account;
import heartbeat4j.director.model.ServerCheck.Talk;
import heartbeat4j.director.probe.ProbeRunner.Found;

import redis.clients.jedis.Connection;
import redis.clients.jedis.DefaultJedisClientConfig;
import redis.clients.jedis.exceptions.JedisConnectionException;
import redis.clients.jedis.util.SafeEncoder;

import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;

/** The Redis health check: sends one command. */
final class RedisProbe {
    private RedisProbe() {}

    static Found look(Talk talk, ProbeSockets sockets) throws IOException {
        Account account = talk.account();
        DefaultJedisClientConfig.Builder config = DefaultJedisClientConfig.builder();
        if (!account.login().isEmpty()) {
            config.user(account.login());
        }
        if (!account.password().isEmpty()) {
            config.password(account.password());
        }
        if (!account.database().isEmpty()) {
            config.database(Integer.parseInt(account.database()));
        }
        try (Connection connection = new Connection(() -> socket(talk, sockets), config.build())) {
            String[] words = (talk.request().isEmpty() ? "PING" : talk.request()).split("\\s+");
            String[] rest = Arrays.copyOfRange(words, 1, words.length);
            connection.sendCommand(() -> SafeEncoder.encode(words[0]), rest);
            String answer = text(connection.getOne());
            String wanted = talk.receive().orElse("");
            String command = String.join(" ", words);
            return ReceiveSearch.find(wanted, SafeEncoder.encode(answer), sockets)
                    ? Found.good(
                            command
                                    + " succeeded"
                                    + (wanted.isEmpty() ? "" : ", the reply matches"))
                    : Found.bad(
                            "the reply to %s does not match \"%s\""
                                    .formatted(command, FileText.decoded(wanted)));
        }
    }

    private static java.net.Socket socket(Talk talk, ProbeSockets sockets) {
        try {
            return sockets.open(talk.server());
        } catch (IOException e) {
            throw new JedisConnectionException(e);
        }
    }

    private static String text(Object answer) {
        return switch (answer) {
            case null -> "";
            case byte[] bytes -> SafeEncoder.encode(bytes);
            case List<?> parts ->
                    parts.stream().map(RedisProbe::text).collect(Collectors.joining("\n"));
            default -> answer.toString();
        };
    }
}
