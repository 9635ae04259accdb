package io.miso.redis.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.miso.redis.TestClient;
import io.miso.redis.resp.Reply;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class CommandCommandsTest {
  private final TestClient client = TestClient.isolated();

  @AfterEach
  void close() {
    client.close();
  }

  @Test
  void command_hasTenElementsForEachCountedCommand() {
    Reply.Array all = (Reply.Array) client.reply("COMMAND");

    assertThat(Reply.of(all.elements().size())).isEqualTo(client.reply("COMMAND COUNT"));
    assertThat(all.elements())
        .allSatisfy(entry -> assertThat(((Reply.Array) entry).elements()).hasSize(10));
  }

  @Test
  void info_isThatOfValkey_andNullForAnUnknownName() {
    assertThat(client.call("COMMAND INFO LLEN nothing"))
        .isEqualTo(
            "[[llen, 2, [readonly, fast], 1, 1, 1, [@read, @list, @fast], [], [[flags, [RO, access], begin_search, [type, index, spec, [index, 1]],"
                + " find_keys, [type, range, spec, [lastkey, 0, keystep, 1, limit, 0]]]], []], nil]");
  }

  @Test
  void subcommands_areListedUnderTheirCommand_andInItsHelp() {
    assertThat(client.call("COMMAND INFO config"))
        .startsWith("[[config, -2, ")
        .contains("[config|get, -3, ");
    assertThat(client.call("COMMAND DOCS config nothing"))
        .contains("subcommands, [config|get, [summary, ");
    assertThat(client.call("CONFIG HELP"))
        .startsWith("[CONFIG <subcommand>")
        .contains("RESETSTAT", "HELP");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = ';',
      value = {
        "GETKEYS ZUNIONSTORE d 2 a b WEIGHTS 1 2; [d, a, b]",
        "GETKEYS MEMORY USAGE k; [k]",
        "GETKEYSANDFLAGS LLEN k; [[k, [RO, access]]]",
        "GETKEYS ZUNION 9 a; ERR Invalid arguments specified for command",
        "GETKEYS LLEN; ERR Invalid number of arguments specified for command",
        "GETKEYS PING a; ERR The command has no key arguments",
        "GETKEYS nothing a; ERR Invalid command specified",
        "LIST FILTERBY PATTERN SLOWLOG|[gl]*; [slowlog|get, slowlog|len]",
        "LIST FILTERBY MODULE json; []",
        "LIST FILTERBY nothing a; ERR syntax error"
      })
  void subcommand_repliesFromTheTable(String request, String reply) {
    assertThat(client.call("COMMAND " + request)).isEqualTo(reply);
  }
}
