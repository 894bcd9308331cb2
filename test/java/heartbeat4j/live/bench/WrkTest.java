package heartbeat4j.live.bench;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

/** A benchmark must not report zero errors because it failed to read them. */
class WrkTest {
  @Test
  void socketErrorsAndErrorResponsesAreAddedUp() {
    String report =
        """
        Running 3s test @ http://198.51.100.100/
          2 threads and 64 connections
          9000 requests in 3.00s, 1.30MB read
          Socket errors: connect 1, read 20, write 300, timeout 4000
          Non-2xx or 3xx responses: 5
        Requests/sec:   2999.50
        Transfer/sec:    443.73KB
        """;

    assertEquals(new Wrk.Result(9000, 2999.5, 4326), Wrk.Result.parse(report));
  }
}
