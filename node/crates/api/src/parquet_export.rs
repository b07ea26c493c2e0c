//! Readings as a Parquet file for the console. Each row group is sent when it is full, so the node keeps only one.

use api_messages::admin as api;
use lists::reading_export::parquet::ParquetWriter;
use message_codes::coded;
use tonic::Status;

use crate::client_stream::ClientStream;
use crate::download::{PARTS_QUEUED, send, unwritten};
use crate::{Admin, run_blocking};

/// A browser has the whole file in memory before it saves it.
const ROWS_MAX: u64 = 5_000_000;

fn check_rows(rows: u64) -> Result<(), Status> {
    if rows <= ROWS_MAX {
        Ok(())
    } else {
        Err(coded!(error::ParquetTooLong { rows, most: ROWS_MAX }).invalid_argument())
    }
}

impl Admin {
    pub(super) async fn start_parquet_export(
        &self,
        request: api::ExportReadingsRequest,
    ) -> Result<ClientStream<api::ListPart>, Status> {
        let mut export = self.reading_export(&request).await?;
        check_rows(export.low_estimate())?;
        let mut parquet = ParquetWriter::new(Vec::new(), &self.time_zone()).map_err(unwritten)?;
        Ok(self.stream(None, PARTS_QUEUED, self.config.admin.export_patience, async move |sender| {
            while let Some(parts) = export.next().await? {
                check_rows(export.low_estimate())?;
                let write =
                    move || parts.iter().try_for_each(|rows| parquet.rows(rows)).map(|()| parquet).map_err(unwritten);
                parquet = run_blocking(write).await?;
                send(&sender, api::ListPart { data: parquet.take(), ..Default::default() }).await?;
            }
            let data = run_blocking(move || parquet.finish().map_err(unwritten)).await?;
            send(&sender, api::ListPart { data, ..Default::default() }).await
        }))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn too_many_rows_are_refused_with_their_number_and_the_limit() {
        assert!(check_rows(ROWS_MAX).is_ok());
        let refused = check_rows(ROWS_MAX + 1).expect_err("too many");
        assert!(refused.message().contains("at most 5000000 rows, and this one would have about 5000001"));
    }
}
