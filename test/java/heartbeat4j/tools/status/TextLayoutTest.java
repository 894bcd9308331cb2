package heartbeat4j.tools.status;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import org.junit.jupiter.api.Test;

class TextLayoutTest {
  @Test
  void tableNeverTruncatesAnAddress() {
    List<List<Cell>> rows =
        List.of(
            Cell.row(
                "IPv6addr::2001:db8:1111:2222:3333:4444:5555:6666/64/eth0",
                "IPaddr2::198.51.100.100/24/bond0.100/198.51.100.255",
                "198.51.100.254 dead"));

    assertEquals(rows, TextLayout.fitTableToWidth(rows));
  }
}
