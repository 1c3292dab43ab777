/// Object storage through the S3 API. Applications reach it through [dev.varve.Locations].
@NullMarked
package dev.varve.s3;

import org.jspecify.annotations.NullMarked;
