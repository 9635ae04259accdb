package io.miso.sdk.jackson;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.InstanceOfAssertFactories.MAP;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.databind.JsonSerializer;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializerProvider;
import com.fasterxml.jackson.databind.annotation.JsonSerialize;
import com.fasterxml.jackson.databind.module.SimpleModule;
import com.fasterxml.jackson.databind.util.TokenBuffer;
import io.miso.sdk.ElementType;
import io.miso.sdk.binding.EvolvingType;
import io.miso.sdk.binding.Forms;
import io.miso.sdk.binding.PartEncoder;
import io.miso.sdk.jackson.RecordsOfEitherJacksonTest.Jackson;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import tools.jackson.databind.SerializationContext;
import tools.jackson.databind.ValueSerializer;

/** The search for the members that a mapper omits accepts every value that can be encoded. */
final class AbsentMembersTest {

  @JsonSerialize(using = AsObjects.class)
  @tools.jackson.databind.annotation.JsonSerialize(using = AsPojos.class)
  record Route(String name, List<Integer> stops) {}

  static final class AsObjects extends JsonSerializer<Route> {
    @Override
    public void serialize(Route route, JsonGenerator out, SerializerProvider provider)
        throws IOException {
      out.writeStartObject(route);
      out.writeObjectField("name", route.name());
      out.writeObjectField("stops", route.stops());
      out.writeEndObject();
    }
  }

  static final class AsPojos extends ValueSerializer<Route> {
    @Override
    public void serialize(
        Route route, tools.jackson.core.JsonGenerator out, SerializationContext context) {
      out.writeStartObject(route);
      out.writePOJOProperty("name", route.name());
      out.writePOJOProperty("stops", route.stops());
      out.writeEndObject();
    }
  }

  @JsonInclude(JsonInclude.Include.NON_NULL)
  record Trip(Route route, @Nullable String note) {}

  @ParameterizedTest
  @EnumSource
  void serializerThatWritesObjects_isObserved(Jackson jackson) {
    ElementType<Trip> type = jackson.of(Trip.class);
    Trip trip = new Trip(new Route("a", List.of(1, 2)), null);

    assertThat(EvolvingType.formsOf(type, trip).searched().asObject())
        .containsOnlyKeys("route", "note");
    assertThat(((PartEncoder<Trip>) type).shapesOf(trip)).isEqualTo(Map.of("/route/stops", "list"));
  }

  @ParameterizedTest
  @EnumSource
  void omittedMember_isMarkedForTheLastSearch(Jackson jackson) {
    Forms forms =
        EvolvingType.formsOf(jackson.of(Trip.class), new Trip(new Route("a", List.of(1)), null));

    assertThat(forms.variants()).isEqualTo(new Forms.Variants("010000", "020000"));
  }

  @JsonSerialize(using = OnlyToBuffer.class)
  @tools.jackson.databind.annotation.JsonSerialize(using = OnlyToBuffer3.class)
  record Picky() {}

  static final class OnlyToBuffer extends JsonSerializer<Picky> {
    @Override
    public void serialize(Picky value, JsonGenerator out, SerializerProvider provider)
        throws IOException {
      ((TokenBuffer) out).writeString("picky");
    }
  }

  static final class OnlyToBuffer3 extends ValueSerializer<Picky> {
    @Override
    public void serialize(
        Picky value, tools.jackson.core.JsonGenerator out, SerializationContext context) {
      ((tools.jackson.databind.util.TokenBuffer) out).writeString("picky");
    }
  }

  record Holder(Picky picky) {}

  @ParameterizedTest
  @EnumSource
  void serializerThatRefusesTheObserver_keepsItsEncoding(Jackson jackson) {
    ElementType<Holder> type = jackson.of(Holder.class);
    Holder holder = new Holder(new Picky());

    assertThat(EvolvingType.formsOf(type, holder).searched()).isEqualTo(type.encode(holder));
  }

  @JsonInclude(JsonInclude.Include.NON_NULL)
  @SuppressWarnings("ArrayRecordComponent") // never compared
  record Blob(byte[] data, @Nullable String note) {}

  @Test
  void serializerOfBytesThatWritesThemAsAnObject_isNotCalledAgain() {
    SimpleModule module = new SimpleModule().addSerializer(byte[].class, new JsonSerializer<>() {
      @Override
      public void serialize(byte[] bytes, JsonGenerator out, SerializerProvider provider)
          throws IOException {
        out.writeObject(bytes);
      }
    });
    ElementType<Blob> type =
        JacksonElements.of(new ObjectMapper().registerModule(module), Blob.class);

    Forms forms = EvolvingType.formsOf(type, new Blob(new byte[] {1}, null));

    assertThat(forms.searched().asObject()).containsOnlyKeys("data", "note");
  }

  static final class Node {
    @JsonUnwrapped(prefix = "p_")
    public @Nullable Node parent;

    public int id = 1;
  }

  @ParameterizedTest
  @EnumSource
  void classThatUnwrapsItself_keepsItsEncoding(Jackson jackson) {
    ElementType<Node> type = jackson.of(Node.class);

    assertThat(EvolvingType.formsOf(type, new Node()).searched())
        .isEqualTo(type.encode(new Node()));
  }

  @JsonInclude(JsonInclude.Include.NON_NULL)
  static class Address {
    public String city = "Bern";
    public @Nullable String street;
  }

  @JsonInclude(JsonInclude.Include.NON_NULL)
  record Parcel(Address to, @Nullable String note) {}

  @ParameterizedTest
  @EnumSource
  void beanInAMember_getsItsOwnNulls(Jackson jackson) {
    Forms forms = EvolvingType.formsOf(jackson.of(Parcel.class), new Parcel(new Address(), null));

    assertThat(forms.searched().asObject()).containsOnlyKeys("to", "note");
    assertThat(forms.searched().asObject().get("to"))
        .asInstanceOf(MAP)
        .containsOnlyKeys("city", "street");
  }

  @JsonInclude(JsonInclude.Include.NON_NULL)
  static class Contact {
    @JsonUnwrapped(prefix = "home_")
    public Address home = new Address();

    @JsonUnwrapped(suffix = "_work")
    public Address work = new Address();
  }

  @JsonInclude(JsonInclude.Include.NON_NULL)
  static class Customer {
    @JsonUnwrapped(prefix = "c_")
    public Contact contact = new Contact();

    public @Nullable String note;
  }

  @ParameterizedTest
  @EnumSource
  void membersOfUnwrappedBeans_haveTheirStoredNames(Jackson jackson) {
    Forms forms = EvolvingType.formsOf(jackson.of(Customer.class), new Customer());

    assertThat(forms.searched().asObject())
        .containsOnlyKeys("c_home_city", "c_home_street", "c_city_work", "c_street_work", "note");
    assertThat(forms.isConfirmed(forms.searched())).isTrue();
  }
}
