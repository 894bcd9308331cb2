package heartbeat4j.linux.database;

import static org.junit.jupiter.api.Assertions.assertEquals;

import heartbeat4j.linux.database.settings.ListenAddresses;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ListenAddressesTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          ''                      | ''          | true
          localhost, ::1          | ''          | true
          *                       | ''          | false
          192.0.2.9,0.0.0.0       | ''          | false
          127.0.0.1,192.0.2.1     | 192.0.2.1   | false
          127.0.0.1 , "192.0.2.1" | 192.0.2.1   | false
          localhost,192.0.2.9     | 192.0.2.9   | true
          db.example              | db.example  | false
          2001:db8::1             | 2001:db8::1 | false
          """)
  void valueIsReadAsTheServerReadsIt(String value, String limiting, boolean excludesNode) {
    ListenAddresses addresses = ListenAddresses.parse(value);

    assertEquals(limiting, String.join(",", addresses.limitingEntries()));
    assertEquals(excludesNode, addresses.excludes(List.of("192.0.2.1")));
  }
}
