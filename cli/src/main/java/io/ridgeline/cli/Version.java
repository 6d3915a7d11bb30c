package io.ridgeline.cli;

import io.ridgeline.admin.json.JsonFields;
import io.ridgeline.api.forms.Release;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.IVersionProvider;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/// Provides the output of `--version`.
final class Version implements IVersionProvider {
    @Spec @Nullable CommandSpec spec;

    @Override
    public String[] getVersion() {
        Release release = Release.read(Version.class);
        boolean json = spec != null && ((Ridgeline) spec.root().userObject()).common.json;
        return new String[] {
            json
                    ? new JsonFields()
                            .put("version", release.version())
                            .putOrNull("commit", release.commit())
                            .toString()
                    : "ridgeline " + release.describe(),
        };
    }
}
