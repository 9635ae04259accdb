package io.miso.redis.relay;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import com.google.protobuf.ByteString;
import java.util.Random;
import org.junit.jupiter.api.Test;

class RequestsTest {

  @Test
  void everyRequestSurvivesItsEncoding_andNoPrefixIsARequest() {
    for (int seed = 0; seed < 500; seed++) {
      Random random = new Random(seed);
      byte[][] request = new byte[1 + random.nextInt(12)][];
      for (int i = 0; i < request.length; i++) {
        request[i] = new byte[random.nextInt(1 << random.nextInt(12))];
        random.nextBytes(request[i]);
      }
      ByteString encoded = Requests.encode(request);

      assertThat(Requests.decode(encoded)).as("seed %d", seed).isDeepEqualTo(request);
      assertThatIllegalArgumentException()
          .as("seed %d", seed)
          .isThrownBy(() -> Requests.decode(encoded.substring(0, random.nextInt(encoded.size()))));
    }
  }
}
