package heartbeat4j.protocol.model;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import com.google.gson.Gson;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class PasswordsTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "mount:://a/b::user=web,password=k7,Q|mount:://a/b::user=web,password=***",
        "app::pass=k7Q::fast start|app::pass=***::fast start",
        "app::PGPASSWORD=k\"7\\Q|app::PGPASSWORD=***",
        "mount username=web%k7Q start|mount username=web%*** start",
        "sync::ftp://web:k7Q@files/a|sync::ftp://web:***@files/a"
      })
  void passwordIsMaskedInTextAndInJson(String text, String masked) {
    Gson json = new Gson();

    assertEquals(masked, Passwords.mask(text));
    assertEquals(
        json.toJson(List.of(masked, "next")), Passwords.mask(json.toJson(List.of(text, "next"))));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "http://localhost:8080/ ops@example.org",
        "pg_isready -p 6432",
        "password_script=/etc/ha.d/bmc bypass=yes",
        "password=$(cat /etc/ha.d/bmc)",
        "{\"text\":\"password=\",\"next\":1}"
      })
  void otherArgumentsAreNoPasswords(String text) {
    assertFalse(Passwords.occurIn(text));
  }
}
