package heartbeat4j.config.syntax;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.config.model.ConfigText;
import heartbeat4j.config.model.Directive;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ValueParserTest {
  @ParameterizedTest
  @CsvSource({
    "2,2000", ".5,500", "5.,5000", "1.2.3,1200", ".,0", "1.7,1700", "500ms,500",
    "500MSEC,500", "500msx,500", "499us,0", "501us,1", "500us,1", "1500usec,2", "0,0"
  })
  void durationsAreParsedAsInHeartbeat3(String text, long millis) {
    assertEquals(OptionalLong.of(millis), ValueParser.parseMillis(text));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"", "x", "-1", "+1", "1s", "1m", "1e3", "ms", "1 s", "99999999999999999999"})
  void malformedDurationIsRejected(String text) {
    assertEquals(OptionalLong.empty(), ValueParser.parseMillis(text));
  }

  @ParameterizedTest
  @CsvSource({
    "1,1",
    "+1,1",
    "-1,-1",
    "007,7",
    "19200bps,19200",
    "4294967297,1",
    "2147483648,-2147483648",
    "99999999999999999999,-1"
  })
  void integersWrapLikeThoseOfC(String text, int value) {
    assertEquals(value, ValueParser.parseInt(text).value());
    assertTrue(ValueParser.parseInt(text).present());
  }

  @Test
  void nonNumericTextIsNotParsedAsAnInteger() {
    assertEquals(new ValueParser.Int(0, "x1", false), ValueParser.parseInt("x1"));
    assertEquals(new ValueParser.Int(0, "-", false), ValueParser.parseInt("-"));
  }

  @ParameterizedTest
  @CsvSource({
    "198.51.100.6,198.51.100.6",
    "198.51.100,198.51.0.100",
    "10.1,10.0.0.1",
    "0x7f000001,127.0.0.1",
    "010.0.0.1,8.0.0.1",
    "1,0.0.0.1"
  })
  void inetAtonAddressNotationsAreParsed(String text, String address) {
    assertEquals(address, IpParser.parseInetAton(text).orElseThrow().getHostAddress());
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "1.2.3.4.5",
        "256.1.1.1",
        "1.2.3.",
        "a.b",
        "08.1.1.1",
        "-1",
        "0x",
        "4294967296",
        "0x000000001",
        "0000000000001"
      })
  void malformedAddressIsRejected(String text) {
    assertEquals(Optional.empty(), IpParser.parseInetAton(text));
  }

  @Test
  void overlongLineIsSplitIntoPiecesWithTheSameLineNumber() {
    String text = "x".repeat(5119) + "yz\nnext";

    List<ConfigText.Piece> pieces = ConfigText.splitLines(text);

    assertEquals(3, pieces.size());
    assertEquals(new ConfigText.Piece(1, "yz\n", true), pieces.get(1));
    assertEquals(new ConfigText.Piece(2, "next", false), pieces.get(2));
  }

  @ParameterizedTest
  @CsvSource({"deadtme,deadtime", "udpprot,udpport", "Node,node", "autofailback,auto_failback"})
  void misspelledDirectiveMatchesTheNearestKeyword(String word, String known) {
    assertEquals(Optional.of(known), ConfigText.closestMatch(word, Directive.keywords()));
  }

  @Test
  void controlCharactersAreEscaped() {
    assertEquals("\"a\\x1b[2Jb\"", ConfigText.quoted("a\u001b[2Jb"));
    assertEquals("\"gr\u00fcn\"", ConfigText.quoted("gr\u00c3\u00bcn"));
  }
}
