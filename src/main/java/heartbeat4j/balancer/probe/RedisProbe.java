package heartbeat4j.balancer.probe;

import heartbeat4j.balancer.model.CheckFailure.Cause;
import heartbeat4j.balancer.model.ServerCheck.Credentials;
import heartbeat4j.balancer.model.ServerCheck.Exchange;
import heartbeat4j.balancer.probe.ProbeRunner.ProbeOutcome;
import heartbeat4j.protocol.model.Utf8Text;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;
import redis.clients.jedis.Connection;
import redis.clients.jedis.DefaultJedisClientConfig;
import redis.clients.jedis.exceptions.JedisConnectionException;
import redis.clients.jedis.util.SafeEncoder;

/** The Redis health check: sends one command. */
final class RedisProbe {
  private RedisProbe() {}

  static ProbeOutcome run(Exchange check, ProbeSockets sockets) throws IOException {
    Credentials credentials = check.credentials();
    // Jedis would otherwise negotiate RESP3, whose replies have other forms than "receive" expects.
    DefaultJedisClientConfig.Builder config =
        DefaultJedisClientConfig.builder().serverDefaultProtocol();
    if (!credentials.login().isEmpty()) {
      config.user(credentials.login());
    }
    if (!credentials.password().isEmpty()) {
      config.password(credentials.password());
    }
    if (!credentials.database().isEmpty()) {
      config.database(Integer.parseInt(credentials.database()));
    }
    try (Connection connection = new Connection(() -> openSocket(check, sockets), config.build())) {
      String[] words = (check.request().isEmpty() ? "PING" : check.request()).split("\\s+");
      String[] rest = Arrays.copyOfRange(words, 1, words.length);
      connection.sendCommand(() -> SafeEncoder.encode(words[0]), rest);
      String answer = formatReply(connection.getOne());
      String wanted = check.receive().orElse("");
      String command = String.join(" ", words);
      return ReceiveSearch.containsMatch(wanted, SafeEncoder.encode(answer), sockets)
          ? ProbeOutcome.success(
              command + " succeeded" + (wanted.isEmpty() ? "" : ", the reply matches"))
          : ProbeOutcome.failure(
              Cause.MISMATCH,
              "the reply to %s does not match \"%s\"".formatted(command, Utf8Text.decode(wanted)));
    }
  }

  private static java.net.Socket openSocket(Exchange check, ProbeSockets sockets) {
    try {
      return sockets.open(check.server());
    } catch (IOException e) {
      throw new JedisConnectionException(e);
    }
  }

  private static String formatReply(Object answer) {
    return switch (answer) {
      case null -> "";
      case byte[] bytes -> SafeEncoder.encode(bytes);
      case List<?> parts ->
          parts.stream().map(RedisProbe::formatReply).collect(Collectors.joining("\n"));
      default -> answer.toString();
    };
  }
}
