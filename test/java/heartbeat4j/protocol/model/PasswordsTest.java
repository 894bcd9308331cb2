package heartbeat4j.protocol.model;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import com.google.gson.Gson;
import java.util.List;
import org.junit.jupiter.api.Test;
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
        "mount::-o::user=AD\\web%k7Q|mount::-o::user=AD\\web%***",
        "mount::password2=k7Q|mount::password2=***",
        "app::ipmi_password=$k7Q|app::ipmi_password=***",
        "app::--api-key=k7Q::snmp_priv_passwd=1234|app::--api-key=***::snmp_priv_passwd=***",
        "app::community=k7Q::DB_PW=k7Q::psk=k7Q|app::community=***::DB_PW=***::psk=***",
        "app::secret_access_key=/k7Q|app::secret_access_key=***",
        "sync::ftp://web:k@7Q@files/a|sync::ftp://web:***@files/a",
        "sync::ftp://web:k7Q@files/a|sync::ftp://web:***@files/a"
      })
  void passwordIsMaskedInTextAndInJson(String text, String masked) {
    Gson json = new Gson();

    assertEquals(masked, Passwords.mask(text));
    assertEquals(
        json.toJson(List.of(masked, "next")), Passwords.mask(json.toJson(List.of(text, "next"))));
  }

  @Test
  void quotedPasswordIsMaskedWithItsSpaces() {
    assertEquals("passwd = *** next", Passwords.mask("passwd = \"!k7 Q\" next"));
    assertEquals("passwd=*** next", Passwords.mask("passwd='k7 Q' next"));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "http://localhost:8080/ ops@example.org",
        "app::http://db:5432::ops@example.org",
        "http://[2001:db8::1]:8080?to=ops@example.org",
        "app::db:5432@eth0::port=5432::token_port=5433::passive_port=5434",
        "credentials=/etc/ha.d/cifs,sec=ntlmssp ssl_key=/etc/ssl/web.pem",
        "pg_isready -p 6432",
        "password_script=/etc/ha.d/bmc bypass=yes",
        "password=$(cat /etc/ha.d/bmc)",
        "{\"text\":\"password=\",\"next\":1}"
      })
  void otherArgumentsAreNoPasswords(String text) {
    assertFalse(Passwords.occurIn(text));
  }
}
