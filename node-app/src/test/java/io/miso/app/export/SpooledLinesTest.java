package io.miso.app.export;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class SpooledLinesTest {
  @ParameterizedTest
  @ValueSource(
      strings = {
        "'ORSet','value':['a',1,2.5,true,'a',{'k':[null,false]},{'base64':'AA=='}]",
        "'SORTED_SET','value':[{'member':'a','score':1},{'member':'b','score':0.5}]",
        "'LIST','value':['a','a',{'number':'NaN'}]",
        "'LOG','value':[{'id':'1-0','element':'a'},{'id':'2-0','element':2}]",
        "'ORMap','value':[{'key':'a','type':'ORSet','value':[1]}]",
        "'Redis','value':[['SADD','a'],['SADD','b']]"
      })
  void spooledLines_readLikeHeldOnes_alsoAfterTheNextLine(String value) throws IOException {
    assertThat(copy(value, 0)).isEqualTo(copy(value, Long.MAX_VALUE));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "'LIST','value':['a',null]",
        "'LIST','value':['\\ud800']",
        "'SORTED_SET','value':[{'member':'a','score':1},{'member':'a','score':2}]",
        "'LOG','value':[{'id':'2-0','element':'a'},{'id':'1-0','element':2}]"
      })
  void mistakeInASpooledLine_isFoundWhenTheLineIsRead(String value) {
    assertThatThrownBy(() -> copy(value, 0))
        .isInstanceOf(LineReading.Malformed.class)
        .hasMessageContaining("line 2: value");
  }

  private static String copy(String value, long maxHeldBytes) throws IOException {
    // The padding exceeds the parser's buffer, so that each line counts some bytes.
    String line = "{'function':'f','object':'db0','name':'n'," + " ".repeat(10_000) + "'type':"
        + value + "}\n";
    byte[] file = ("{'format':'miso-export','version':1}\n" + line + line)
        .replace('\'', '"')
        .getBytes(StandardCharsets.UTF_8);
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    try (ExportReader reader =
            new ExportReader(new ByteArrayInputStream(file), 1 << 20, maxHeldBytes);
        ExportWriter writer = new ExportWriter(out)) {
      for (ExportedValue each : Arrays.asList(reader.next(), reader.next())) {
        if (each instanceof RedisValue redis) {
          writer.write(redis);
        } else {
          writer.write((Content.ExportedCrdt) each);
        }
      }
    }
    return out.toString(StandardCharsets.UTF_8);
  }
}
