package io.ridgeline.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.TextFormat;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ProtosTest {
    private static final String LAST_VALUE = "value { name: 'X' number: 0 }";
    private static final String FILE =
            """
            name: 'a.proto' package: 'p' syntax: 'proto3' options { java_package: 'j' }
            message_type { name: 'M' field { name: 'a_b' number: 1 type: TYPE_INT32 } }
            enum_type { name: 'E' value { name: 'X' number: 0 } }
            service { name: 'S' method { name: 'Get' input_type: 'M' output_type: 'M' } }
            """;

    private static Protos protos(String file) throws Exception {
        Protos protos = new Protos();
        FileDescriptorProto proto = TextFormat.parse(file, FileDescriptorProto.class);
        protos.add(FileDescriptor.buildFrom(proto, new FileDescriptor[0]));
        return protos;
    }

    private static List<String> breaks(String from, String to) throws Exception {
        return protos(FILE.replace(from, to)).description().breaksSince(protos(FILE).description());
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            textBlock =
                    """
                    number: 1 | number: 2
                    TYPE_INT32 | TYPE_SINT32
                    TYPE_INT32 | TYPE_INT32 label: LABEL_REPEATED
                    TYPE_INT32 | TYPE_INT32 json_name: 'other'
                    TYPE_INT32 } | TYPE_INT32 oneof_index: 0 } oneof_decl { name: 'o' }
                    'a_b' | 'c' json_name: 'aB'
                    'X' | 'Y'
                    'Get' | 'Get' server_streaming: true
                    'Get' | 'Get' client_streaming: true
                    'Get' | 'Fetch'
                    'j' | 'k'
                    'j' | 'j' java_multiple_files: true
                    'a.proto' | 'b.proto'
                    """)
    void anIncompatibleChangeIsReported(String from, String to) throws Exception {
        assertThat(breaks(from, to)).isNotEmpty();
    }

    @Test
    void aNewFieldPasses() throws Exception {
        String added = "name: 'M' field { name: 'c' number: 2 type: TYPE_BOOL }";
        assertThat(breaks("name: 'M'", added)).isEmpty();
    }

    @Test
    void aNewValuePasses() throws Exception {
        assertThat(breaks(LAST_VALUE, LAST_VALUE + " value { name: 'Y' number: 1 }")).isEmpty();
    }
}
